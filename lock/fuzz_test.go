package lock_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/lockfuzz"
)

// FuzzLock lets the fuzzer choose a cluster, its requests and its faults. The
// safety properties are checked after every event.
func FuzzLock(f *testing.F) { fuzztest.Steps(f, lockfuzz.Target) }
