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

// answers returns the flags of the one command that a question leads to. hasty is the
// same without the optional lines of a draft, or nil if there are none.
func (u *user) answers(t *testing.T, output string) (full, hasty []string, err error) {
	question, draft, hasDraft := strings.Cut(output, "# Draft")
	// A command line that is ready to run is easier than the draft below it.
	if commands := offeredCommand.FindAllString(question, -1); commands != nil {
		full, err = u.trueCommand(commands)
		return full, nil, err
	}
	if !hasDraft || strings.Contains(question, "\n  tenet history check ") {
		full, err = u.trueFlags(question)
		return full, nil, err
	}

	required, err := u.complete("# Draft" + draft)
	if err != nil {
		return nil, nil, err
	}
	save := func(name, mapping string) []string {
		require.NoError(t, os.WriteFile(filepath.Join(u.dir, name), []byte(mapping), 0o600))
		return []string{"--mapping=" + name}
	}
	all := optionalLine.ReplaceAllStringFunc(required, func(line string) string {
		word := optionalLine.FindStringSubmatch(line)[1]
		return word + " = " + u.meanings[word]
	})
	if all != required {
		hasty = save("hasty.map", required)
	}
	return save("full.map", all), hasty, nil
}

var (
	// openLine matches a line of a draft that is no comment and has a ? to replace.
	openLine = regexp.MustCompile(`(?m)^("[^"]*"|[^#\s]\S*) += \?`)
	// optionalLine matches the comment of a draft that offers a model.
	optionalLine = regexp.MustCompile(`(?m)^# (model) = \S+`)
)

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
	// offeredCommand matches a line of a report that has a command for one answer.
	offeredCommand = regexp.MustCompile(`(?m)^  (run|or) +tenet history check .*$`)
	// remark matches the lines of a report that ask nothing, but may name flags.
	remark = regexp.MustCompile(`(?m)^  (assumes|input|initial|checked) .*$`)
)

// trueCommand returns the new flags of the last command that has only true ones. An
// earlier one may be true too, but says less.
func (u *user) trueCommand(commands []string) ([]string, error) {
	for _, line := range slices.Backward(commands) {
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
	return nil, errors.New("the question offers no command that is true")
}

// trueFlags returns those flags of a question that are true.
func (u *user) trueFlags(question string) (flags []string, err error) {
	for _, match := range offeredFlag.FindAllStringSubmatch(remark.ReplaceAllString(question, ""), -1) {
		name, value := match[1], strings.Trim(match[2], "'")
		flag := "--" + name + "=" + value
		if u.isTrue(name, value) && !slices.Contains(flags, flag) {
			flags = append(flags, flag)
		}
	}
	if flags == nil {
		return nil, errors.New("the question offers no flag that is true")
	}
	return flags, nil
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
	return value == u.init
}
