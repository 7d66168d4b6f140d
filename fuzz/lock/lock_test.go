package lock

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/lockfuzz"
)

func FuzzSteps(f *testing.F) { fuzztest.Steps(f, lockfuzz.Target) }
