package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// These tests type what a newcomer tries first.

func TestHelpGroupsCommandsByTask(t *testing.T) {
	code, out, _ := tenet(t, "", "--help")
	require.Equal(t, exitHolds, code)
	assert.Regexp(t, `\nStart here:\n  demo .*\n  verify .*\n\nCheck your own system:\n  history `, out)
	for _, command := range newRoot().Commands() {
		assert.Equal(t, command.Name() == "version", command.GroupID == "", "the group of %s", command.Name())
	}
}

func TestVersionIsACommandAndAFlag(t *testing.T) {
	_, byFlag, _ := tenet(t, "", "--version")
	code, out, _ := tenet(t, "", "version")
	require.Equal(t, exitHolds, code)
	assert.Regexp(t, `^`+regexp.QuoteMeta(strings.TrimSpace(byFlag))+` go1\.`, out)
}

func TestSpecCheckListsNearbyModels(t *testing.T) {
	code, out, _ := tenet(t, "", "spec", "check", "../../spec/lock/Mutex.tla")
	require.NotEqual(t, exitHolds, code)
	assert.Contains(t, out, "has no configuration")
	assert.Contains(t, out, "Lock, LockRules, Renewal, Watch, MCBatch,")
	assert.Regexp(t, `To check one: tenet spec check \S+Lock\.tla\n`, out)
}

func TestTheLikeliestModelIsSuggested(t *testing.T) {
	names := []string{"Duel", "Paxos", "Register", "MCLog"}
	for file, want := range map[string]string{
		"a/Log.tla":           "MCLog",
		"a/RegisterRules.tla": "Register",
		"paxos/Voting.tla":    "Paxos",
		"a/Other.tla":         "Duel",
	} {
		assert.Equal(t, want, likeliest(file, names), file)
	}
}

func TestListOfNamesIsLimited(t *testing.T) {
	names := strings.Fields(strings.Repeat("MC ", maxNearby+3))
	assert.Equal(t, maxNearby, strings.Count(listNames(names), "MC"))
	assert.Contains(t, listNames(names), "3 more")
}

func TestDemoRefusesAnAddressBeyondLoopback(t *testing.T) {
	code, _, errs := tenet(t, "", "demo", "--listen", ":8080")
	assert.Equal(t, exitUsage, code)
	assert.Contains(t, errs, "needs a loopback address")
}
