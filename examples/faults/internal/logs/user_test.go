package logs_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// commonMeanings has what the words of all scripts mean, by the left side of a line
// in a mapping. The questions of --reading are among them.
var commonMeanings = map[string]string{
	// Fields.
	"client": "client", "worker": "client", "thread": "client", "txn": "txn", "op": "op", "cmd": "op", "key": "key",
	"value": "value", "result": "output", "reply": "output", "args": "-", "args.0": "key", "args.1": "input",
	"start": "start", "ts": "start", "end": "end", "time": "time", "took": "duration", "latency_ms": "duration",
	"event": "event", "status": "status", "error": "error", "err": "error", "level": "-", "msg": "-",
	"reads": "reads", "writes": "writes",
	// Operations.
	"SET": "put", "GET": "get", "DEL": "delete", "INCR": "incr", "DECR": "decr", "RPUSH": "enqueue", "LPOP": "dequeue",
	"SADD": "add", "SMEMBERS": "read", "LOCK": "acquire", "UNLOCK": "release", "push": "enqueue", "pop": "dequeue",
	"members": "read", "select": "read", "update": "write", "rollback": "abort",
	// Outcomes.
	"committed": "ok", "aborted": "fail", errConflict.Error(): "fail",
	// Readings.
	"add-results": "new", "results": "outcome", "refusals": "false", "replies": "decoded", "scopes": "keys",
}

// user is the author of a script. A user knows what its log means, and what the
// store held at the start, but passes nothing that the command has not asked for.
type user struct {
	dir      string
	files    []string
	flags    []string
	meanings map[string]string
	// init is the value of --init that is true, or "" if the user knows none.
	init string
	// transcript has the commands so far, with their output.
	transcript strings.Builder
}

func newUser(t *testing.T, w *workload, from start, l layout, calls []call) *user {
	u := &user{dir: t.ArtifactDir(), flags: l.flags, meanings: maps.Clone(commonMeanings)}
	u.meanings["model"] = w.model
	maps.Copy(u.meanings, l.meanings)
	switch {
	case from == empty:
		u.meanings["initial"] = "empty"
	case w.hasUniqueValues:
		u.meanings["initial"] = "distinct"
	default:
		u.meanings["initial"] = "inferred"
	}
	if from == seeded {
		u.init = w.seeded
	}

	files := l.write(calls)
	u.files = slices.Sorted(maps.Keys(files))
	for name, content := range files {
		require.NoError(t, os.WriteFile(filepath.Join(u.dir, name), []byte(content), 0o600))
	}
	return u
}

// timeout bounds the cost of a log that the command misreads. The others take
// milliseconds.
const timeout = "1m"

// check runs the command on the log.
func (u *user) check(t *testing.T, flags []string) (code int, output string) {
	args := slices.Concat([]string{"history", "check", "--page", "none", "--timeout", timeout}, u.flags, flags, u.files)
	run := exec.CommandContext(t.Context(), *tenet, args...)
	run.Dir = u.dir
	text, err := run.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		require.NoError(t, err)
	}
	code = run.ProcessState.ExitCode()
	fmt.Fprintf(&u.transcript, "$ tenet %s\n%sexit code %d\n", strings.Join(args, " "), text, code)
	return code, string(text)
}

// answers returns the flags of the one command that a question leads to.
func (u *user) answers(t *testing.T, output string) ([]string, error) {
	question, draft, hasDraft := strings.Cut(output, "# Draft")
	if !hasDraft {
		return u.trueFlags(question)
	}
	mapping, err := u.complete("# Draft" + draft)
	if err != nil {
		return nil, err
	}
	require.NoError(t, os.WriteFile(filepath.Join(u.dir, "log.map"), []byte(mapping), 0o600))
	fmt.Fprintf(&u.transcript, "$ cat log.map\n%s", mapping)
	return []string{"--mapping=log.map"}, nil
}

// openLine matches a line of a draft that is no comment and has a ? to replace.
var openLine = regexp.MustCompile(`(?m)^("[^"]*"|[^#\s]\S*) += \?`)

// complete replaces each ? of a draft, and changes nothing else.
func (u *user) complete(draft string) (mapping string, err error) {
	mapping = openLine.ReplaceAllStringFunc(draft, func(line string) string {
		word := strings.Trim(openLine.FindStringSubmatch(line)[1], `"`)
		meaning, known := u.meanings[word]
		if strings.HasPrefix(word, "reply.") {
			// The draft says to give the role to a whole list, and - to its parts.
			meaning, known = "-", true
		}
		if !known {
			err = errors.Join(err, fmt.Errorf("the script's author has no answer to %q", line))
		}
		return strings.TrimSuffix(line, "?") + meaning
	})
	return mapping, err
}

var (
	offeredFlag = regexp.MustCompile(`--(model|reading|init)[ =]('[^']*'|[^\s;)]*[^\s;),.])`)
	// offer matches a line that offers an answer: a command, or a flag to add.
	offer = regexp.MustCompile(`(?m)^(  (run|or) +tenet history check | +--).*$`)
	// furtherQuestion matches the start of each question after the first.
	furtherQuestion = regexp.MustCompile(`(?m)^  and `)
)

// trueFlags returns the flags of one answer to each question of a report.
func (u *user) trueFlags(report string) ([]string, error) {
	var all []string
	for _, question := range furtherQuestion.Split(report, -1) {
		flags, err := u.trueAnswer(offer.FindAllString(question, -1))
		if err != nil {
			return nil, err
		}
		all = append(all, flags...)
	}
	return all, nil
}

// trueAnswer returns the new flags of the last offer that has only true ones. An
// earlier one may be true too, but says less.
func (u *user) trueAnswer(offers []string) ([]string, error) {
	for _, line := range slices.Backward(offers) {
		var flags []string
		isTrue := true
		for _, match := range offeredFlag.FindAllStringSubmatch(line, -1) {
			name, value := match[1], strings.Trim(match[2], "'")
			if flag := "--" + name + "=" + value; !slices.Contains(u.flags, flag) {
				flags = append(flags, flag)
				isTrue = isTrue && u.isTrue(name, value)
			}
		}
		if isTrue {
			return flags, nil
		}
	}
	return nil, fmt.Errorf("none of these offers is true: %q", offers)
}

// implied has an answer about the initial state that follows from another. A missing key
// reads as nil in all these logs.
var implied = map[string]string{"empty": "default", "distinct": "inferred"}

func (u *user) isTrue(flag, value string) bool {
	switch flag {
	case "model":
		return value == u.meanings["model"]
	case "reading":
		return !slices.ContainsFunc(strings.Split(value, ","), func(reading string) bool {
			question, answer, _ := strings.Cut(reading, "=")
			truth := u.meanings[question]
			return answer != truth && answer != implied[truth]
		})
	}
	if u.meanings["initial"] == "empty" {
		return value == "nil" || value == "0" && u.meanings["model"] == "counter"
	}
	return value == "any" || value == u.init
}
