package countertest_test

import (
	"testing"

	"github.com/tenet-go/tenet/counter/countertest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.FuzzProgress(f, countertest.Evidence().Drawn) }
