package lock

import (
	"errors"
	"fmt"
	"strconv"
)

// Token is a fencing token. Each grant's token is greater than that of every
// earlier conflicting holder. A token is never 0 and fits in an int64.
type Token uint64

// String formats the token in decimal.
func (t Token) String() string { return strconv.FormatUint(uint64(t), 10) }

// ParseToken parses the output of [Token.String]. It rejects 0, signs, spaces
// and leading zeros.
func ParseToken(s string) (Token, error) {
	n, err := strconv.ParseUint(s, 10, 63)
	if err != nil || n == 0 || Token(n).String() != s {
		return 0, fmt.Errorf("lock: %w: %.40q, expected a decimal number from 1 to 2^63-1", ErrNoToken, s)
	}
	return Token(n), nil
}

// ErrNoToken means that a fencing token is missing or malformed.
var ErrNoToken = errors.New("no fencing token")
