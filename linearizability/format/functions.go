package format

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has the names of the functions whose cells a reader treats in a special way.

var (
	// readers are the functions for which a single value is the result.
	readers = append(strings.Fields("read get r load elements members smembers lrange balances audit generate peek"), removals...)
	// removals are the readers that take their result out of a container.
	removals = strings.Fields("dequeue deq pop lpop rpop poll take receive recv consume get-nowait get_nowait " +
		"heappop delete-min delete-max zpopmin zpopmax")
	// writers are the functions for which a single value is the argument.
	writers = strings.Fields("write w put set store append add enqueue push cas txn")
	// additions may add to a counter.
	additions = strings.Fields("add inc incr incrby increment dec decr decrby decrement sub subtract")
)

func isReader(op history.Value) bool { return slices.Contains(readers, strings.ToLower(textOf(op))) }
func isAddition(f string) bool       { return slices.Contains(additions, f) }
func isAppend(f string) bool         { return strings.EqualFold(f, "append") || strings.EqualFold(f, "concat") }
func isDelete(f string) bool         { return strings.HasPrefix(f, "del") || f == "remove" }
func isCAS(f string) bool            { return strings.HasPrefix(f, "cas") || strings.HasPrefix(f, "compare") }

// isConditional reports whether a healthy system may refuse f.
func isConditional(f string) bool {
	return isCAS(f) || strings.HasPrefix(f, "put-if") || strings.Contains(f, "lock") || strings.Contains(f, "acquire")
}

// functionName returns get for GET and Get, and keeps a name in camel case.
func functionName(name string) string {
	if name == strings.ToUpper(name) || name[1:] == strings.ToLower(name[1:]) {
		return strings.ToLower(name)
	}
	return name
}

// checkFunction rejects a function name that is unsafe to print.
func checkFunction(f string) (wrong string) {
	if display.Clean(f) != f {
		return fmt.Sprintf("the function %.60q has an unprintable character: expected a name such as read", f)
	}
	return ""
}

// otherFunctions are those of transactions and workload checks that no model has.
var otherFunctions = strings.Fields("transfer broadcast echo drain send subscribe assign")

// isFunction reports whether some model or workload check has a function.
func isFunction(name string) bool {
	if slices.Contains(boundaries, name) || slices.Contains(readers, name) || slices.Contains(otherFunctions, name) {
		return true
	}
	return slices.ContainsFunc(model.Names(), func(modelName string) bool {
		m, err := model.New(modelName, model.Options{})
		return err == nil && m.Shape() != model.Revisions && hasFunction(m, name)
	})
}

func hasFunction(m model.Model, name string) bool {
	_, err := m.Decode(&history.Operation{F: name, Status: history.Fail})
	return !errors.Is(err, model.ErrUnknownFunction)
}
