package client

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/internal/selftest/kvdraw"
	"github.com/tenet-go/tenet/kv"
)

// This also covers the kv.State in memory. Package kv/server covers it on disk, and
// under each of its kv.Rules.
func TestReplicasAgree(t *testing.T) {
	agreetest.Check(t, agreetest.Machine[*Service]{
		New:     func(*rapid.T) *Service { return NewService() },
		Command: func(t *rapid.T, s *Service) string { return kvdraw.Next(t, s.state).Encode() },
		Large:   func(*rapid.T, *Service) string { return kv.Command{Do: kvdraw.Large()}.Encode() },
		View:    func(s *Service) string { return kvdraw.View(s.state) },
		Goals:   kvdraw.Goals[*Service](),
	})
}
