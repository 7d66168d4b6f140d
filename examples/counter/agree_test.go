//go:build extended

package main

import (
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
)

func TestReplicasAgree(t *testing.T) {
	agreetest.Check(t, agreetest.Machine[*counter]{
		New:     func(*rapid.T) *counter { return new(counter) },
		Command: func(t *rapid.T, _ *counter) string { return strconv.Itoa(rapid.Int().Draw(t, "number")) },
	})
}
