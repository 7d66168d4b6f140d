package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/replicated"
)

// command is a command of the application, with what the checker adds.
type command struct {
	Group, ID int
	// Run tells the commands of this run from those in the log of another cluster.
	Run uint32
	// Padding is how many bytes are added to the command. They come back with the
	// result, or with Keep they become part of the state.
	Padding int
	Keep    bool
	Text    string
}

func (c command) encode() string {
	return fmt.Sprint(c.ID, c.Run, c.Keep, "|") + strings.Repeat(" ", c.Padding) + "|" + c.Text
}

func decodeCommand(encoded string) (c command, err error) {
	head, rest, _ := strings.Cut(encoded, "|")
	padding, text, _ := strings.Cut(rest, "|")
	c.Padding, c.Text = strings.Count(padding, " "), text
	_, err = fmt.Sscan(head, &c.ID, &c.Run, &c.Keep)
	return c, err
}

// response returns what the caller gets for the application's result.
func (c command) response(result string) string {
	if c.Keep {
		return result
	}
	return strings.Repeat(" ", c.Padding) + result
}

// wrongSuffix marks the results of a node that has diverged. Clients ignore it.
const wrongSuffix = "\x00diverged"

// typed carries some of the commands. If such a command has an odd ID, the
// application returns its result in an error that matches errOdd.
var (
	typed  = replicated.Typed[[]byte, []byte]{Errors: []error{errOdd}}
	errOdd = errors.New("odd")
)

func isTyped(encoded string) bool { return strings.HasPrefix(encoded, `"`) }

// idOf returns the ID of a command in the log, or 0 if it has none.
func idOf(encoded string) int {
	var inner []byte
	if isTyped(encoded) && json.Unmarshal([]byte(encoded), &inner) == nil {
		encoded = string(inner)
	}
	c, _ := decodeCommand(encoded)
	return c.ID
}

func applyTyped(encoded string, apply func(string) string) string {
	return typed.Apply(encoded, func(inner []byte) ([]byte, error) {
		result := apply(string(inner))
		if c, _ := decodeCommand(string(inner)); c.ID%2 == 1 { // apply has reported any error
			return nil, fmt.Errorf("%w%s", errOdd, result)
		}
		return []byte(result), nil
	})
}

func doTyped(ctx context.Context, to replicated.Doer, version uint64, encoded string) (string, error) {
	t := typed
	t.Version = func([]byte) uint64 { return version }
	return untyped(t.Do(ctx, to, []byte(encoded)))
}

// doEncoded is doTyped for a caller that sends the encoded command itself.
func doEncoded(ctx context.Context, to replicated.Doer, version uint64, encoded string) (string, error) {
	command, err := typed.Encode([]byte(encoded))
	if err != nil {
		return "", err
	}
	result, err := to.DoVersion(ctx, version, command)
	if err != nil {
		return "", err
	}
	return untyped(typed.Decode(result))
}

// untyped returns the response that applyTyped has wrapped.
func untyped(result []byte, err error) (string, error) {
	if errors.Is(err, errOdd) {
		return strings.TrimPrefix(err.Error(), errOdd.Error()), nil
	}
	return string(result), err
}
