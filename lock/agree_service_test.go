//go:build extended

package lock_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
)

// This is not in package client, because the generator reads the table's fields.
// It has the build tag because client imports the host, which FuzzLock must not.
func TestReplicasOfTheServiceAgree(t *testing.T) {
	tableOf := func(s *client.Service) *lock.Table { return s.Table }
	agreetest.Check(t, lock.MachineOf(client.NewService, tableOf))
}
