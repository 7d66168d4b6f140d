package multipaxos

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/multipaxosfuzz"
)

func FuzzSteps(f *testing.F) { fuzztest.Steps(f, multipaxosfuzz.Target) }
