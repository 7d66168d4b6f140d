package main

import (
	"errors"
	"fmt"
	"regexp"
)

var errTimeout = errors.New("no result")

// verdict returns the outcome of a check and its note, given the output and the
// error of its command.
func (c *check) verdict(output []byte, err error) (outcome, string) {
	if c.interpret != nil {
		return c.interpret(c, output, err)
	}
	return plainVerdict(c, output, err)
}

// plainVerdict passes a command that succeeds with the expected output.
func plainVerdict(c *check, output []byte, err error) (outcome, string) {
	switch {
	case err != nil:
		return fail, err.Error()
	case !regexp.MustCompile(c.expect).Match(output):
		return fail, c.mismatch()
	}
	return pass, ""
}

// mismatch is the note of a command that succeeds without the expected output.
func (c *check) mismatch() string { return fmt.Sprintf("the output does not match %q", c.expect) }
