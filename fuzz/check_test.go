package fuzz

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/checkfuzz"
)

func FuzzCheck(f *testing.F) { checkfuzz.Fuzz(f) }
