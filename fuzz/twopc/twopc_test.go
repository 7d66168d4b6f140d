package twopc

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/twopcfuzz"
)

func FuzzSteps(f *testing.F) { fuzztest.Steps(f, twopcfuzz.Target) }
