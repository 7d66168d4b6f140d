package benortest_test

import (
	"testing"

	"github.com/tenet-go/tenet/benor/benortest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.FuzzProgress(f, benortest.Evidence().Drawn) }
