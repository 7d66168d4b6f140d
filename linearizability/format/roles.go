package format

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
)

// role is the meaning of a field or column. It is an index of roles.
type role int

const (
	roleClient role = iota
	roleOp
	roleKey
	roleValue
	roleInput
	roleOutput
	roleOld
	roleNew
	roleStart
	roleEnd
	roleStatus
	roleError
	roleFinal
	roleTime
	roleIndex
	roleEvent
	roleID
	roleTxn
	roleDuration
	roleIfValue
	roleIfAbsent
	roleIfVersion
	roleIfRevision
	roleVersion
	noRole
)

var roles = [noRole]struct {
	name string
	// names are the usual names in records of calls, in canonical form. A role
	// without any must be chosen.
	names []string
	// field is the field of an event with this role, if events have it.
	field opfield.Field
}{
	{"client", strings.Fields("client clientid process processid pid proc thread threadid session sessionid worker workerid"), opfield.Process},
	{"op", strings.Fields("op operation f fn func function method action command cmd optype"), opfield.F},
	{"key", strings.Fields("key k register"), opfield.Key},
	{"value", strings.Fields("value val v"), opfield.Value},
	{"input", strings.Fields("input arg args argument"), 0},
	{"output", strings.Fields("output result ret response returned returnvalue"), 0},
	{"old", strings.Fields("old oldvalue expected from"), 0},
	{"new", strings.Fields("new newvalue to"), 0},
	{"start", strings.Fields("start started begin call called invoke invoked invocation"), 0},
	{"end", strings.Fields("end ended finish finished stop return complete completed completion"), 0},
	{"status", strings.Fields("status outcome ok success"), opfield.Type},
	{"error", strings.Fields("error err unknown"), 0},
	{"final", strings.Fields("final"), opfield.Final},
	{"time", nil, opfield.Time},
	{"index", nil, opfield.Index},
	{name: "event"},
	{name: "id"},
	{name: "txn"},
	{name: "duration"},
	{name: "if-value"},
	{name: "if-absent"},
	{name: "if-version"},
	{name: "if-revision"},
	{name: "version"},
}

// Roles returns the keys that [Options.Fields] accepts. Records of calls have
// all but index. Jepsen's events have client, op, key, value, status, final, time and index.
func Roles() []string {
	names := make([]string, len(roles))
	for i := range roles {
		names[i] = roles[i].name
	}
	return names
}

// roleNamed returns the role with a name of Roles, or noRole.
func roleNamed(name string) role {
	for r := range noRole {
		if roles[r].name == name {
			return r
		}
	}
	return noRole
}

var nameWord = regexp.MustCompile(`\p{Lu}+\d*\b|\p{Lu}?[\p{Ll}\d]+|\p{Lu}+`)

// wordsOf splits a name such as requestID or start_ms into words in lower case.
func wordsOf(name string) []string {
	words := nameWord.FindAllString(name, -1)
	for i := range words {
		words[i] = strings.ToLower(words[i])
	}
	return words
}

// timeNameUnit reports whether a field of an event is named like its time, and returns
// the unit in a name such as time_ms.
func timeNameUnit(name string) (unit int64, isTime bool) {
	return unitAfter(canonical(name), "timestamp", "time", "ts", "at", "t")
}

// unitAfter reports whether a canonical name is one of the stems, and then a unit or nothing.
func unitAfter(name string, stems ...string) (unit int64, found bool) {
	for _, stem := range stems {
		suffix, hasStem := strings.CutPrefix(name, stem)
		if unit, isUnit := timeUnits[suffix]; hasStem && isUnit {
			return unit, true
		}
	}
	return 0, false
}

// canonical returns the letters and digits of a name, in lower case.
func canonical(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// timeUnits are the suffixes of time columns, with their nanoseconds.
var timeUnits = map[string]int64{
	"": 0, "utc": 0, "ns": 1, "nanos": 1, "us": 1e3, "µs": 1e3, "micros": 1e3, "ms": 1e6, "millis": 1e6, "s": 1e9, "sec": 1e9, "seconds": 1e9,
}

// roleOf returns the role of a column in records of calls, and the unit in a
// name such as start_ms. The user's choices come first.
func roleOf(name string, chosen map[string]string) (r role, unit int64) {
	r, unit = usualRole(canonical(name))
	for i := range noRole {
		if strings.EqualFold(chosen[roles[i].name], name) && name != "" {
			return i, unit
		}
	}
	if r != noRole && chosen[roles[r].name] != "" {
		return noRole, 0
	}
	return r, unit
}

func usualRole(name string) (r role, unit int64) {
	for r := range noRole {
		if slices.Contains(roles[r].names, name) {
			return r, 0
		}
	}
	for _, r := range []role{roleStart, roleEnd} {
		for _, usual := range roles[r].names {
			if unit, found := unitAfter(name, usual, usual+"time", usual+"timestamp", usual+"ts", usual+"at"); found {
				return r, unit
			}
		}
	}
	if unit, found := unitAfter(name, "duration", "latency", "elapsed", "took"); found {
		return roleDuration, unit
	}
	return noRole, 0
}
