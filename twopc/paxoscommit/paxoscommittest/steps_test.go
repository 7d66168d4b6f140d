package paxoscommittest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/twopc/paxoscommit/paxoscommittest"
)

func FuzzSteps(f *testing.F) { drawntest.FuzzProgress(f, paxoscommittest.Evidence().Drawn) }
