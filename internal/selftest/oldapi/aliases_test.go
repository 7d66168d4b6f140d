//go:build extended

package oldapi

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock/locktest"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/raft/rafttest"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// aliases point to the public types that are defined in raftmodel and its
// siblings.
var aliases = []any{
	new(locktest.Client), new(locktest.Config), new(locktest.Ghost), new(locktest.Ask),
	new(locktest.Told), new(locktest.Write), new(locktest.Written), new(locktest.Codec),
	new(locktest.Wish), new(locktest.Node), new(locktest.Service),
	new(multipaxostest.Config), new(multipaxostest.Ghost), new(multipaxostest.Situation),
	new(paxostest.Config), new(paxostest.Ghost), new(paxostest.Client), new(paxostest.RegisterConfig),
	new(rafttest.Committed), new(rafttest.CommittedLog), new(rafttest.Config), new(rafttest.Ghost),
	new(rafttest.History), new(rafttest.Election), new(rafttest.Situation), new(rafttest.Watch),
	new(logtest.Asked), new(logtest.Telling), new(logtest.Read), new(logtest.Script),
	new(logtest.Order), new(logtest.Entry), new(logtest.Sequence[int]),
	new(twopctest.Config), new(twopctest.Ghost), new(twopctest.Client), new(twopctest.Application),
	new(twopctest.End), new(twopctest.Telling),
}

// apidiff does not look through an alias into an internal package, so this test
// does. testdata/aliases.txt has what members returns for the releases. To
// protect a new field or method, add its line there.
func TestAliasesKeepTheirFieldsAndMethods(t *testing.T) {
	var today []string
	for _, pointer := range aliases {
		today = append(today, members(reflect.TypeOf(pointer).Elem())...)
	}
	released, err := os.ReadFile("testdata/aliases.txt")
	require.NoError(t, err)
	require.NotEmpty(t, released)
	for line := range strings.Lines(string(released)) {
		assert.Contains(t, today, strings.TrimSpace(line))
	}
}

// modelPackage matches the qualifier of a type in raftmodel or a sibling, which
// has the whole import path inside of type arguments.
var modelPackage = regexp.MustCompile(`(?:[\w./-]+/)?(raft|multipaxos|paxos|twopc|lock|log)(?:model|test)\.`)

// members describes what a program can use of a type, with the names of the
// public packages.
func members(t reflect.Type) []string {
	var lines []string
	add := func(format string, args ...any) {
		line := t.String() + ": " + fmt.Sprintf(format, args...)
		lines = append(lines, modelPackage.ReplaceAllString(line, "${1}test."))
	}
	add("kind %v", t.Kind())
	if t.Comparable() {
		add("comparable")
	}
	if t.Kind() == reflect.Struct {
		for _, f := range reflect.VisibleFields(t) {
			if f.IsExported() {
				add("field %s %v, at depth %d", f.Name, f.Type, len(f.Index))
			}
		}
	}
	for _, receiver := range []reflect.Type{t, reflect.PointerTo(t)} {
		for m := range receiver.Methods() {
			add("method %s %v", m.Name, m.Type)
		}
	}
	return lines
}
