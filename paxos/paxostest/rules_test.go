//go:build extended

package paxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/paxos/paxostest"
)

func TestCodeFollowsRules(t *testing.T) { evidencetest.Rules(t, paxostest.Evidence()) }

func TestRulesRejectInjectedBugs(t *testing.T) {
	evidencetest.RulesReject(t, paxostest.Evidence(), map[string]string{
		"a-proposer-ignores-the-votes-that-it-is-told": "Phase2a(2, 2) is not enabled",
		"a-client-is-told-what-nobody-has-proposed":    "decided",
		"votes-are-told-before-they-are-durable":       "decided",
		"promises-are-told-before-they-are-durable":    "Phase2a(1, 1) is not enabled",
	})
}
