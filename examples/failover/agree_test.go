//go:build extended

package main

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
)

func TestReplicasAgree(t *testing.T) {
	agreetest.Check(t, agreetest.Machine[*counter]{
		New:     func(*rapid.T) *counter { return new(counter) },
		Command: func(*rapid.T, *counter) string { return "count" },
	})
}
