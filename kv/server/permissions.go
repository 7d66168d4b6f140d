package server

import (
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/kv"
)

// Permissions lists the keys that each user may read and write. The zero value
// allows nothing.
type Permissions struct {
	users    map[string]*user
	warnings []string
}

// Warnings returns a message for each likely mistake in the parsed lines.
func (p *Permissions) Warnings() []string { return p.warnings }

const word = `("(?:[^"\\]|\\.)*"|[^\s"#]\S*)`

var permission = regexp.MustCompile(`^` + word + `\s+(read|write)\s+` + word + `$`)

// ParsePermissions parses one rule per line. A rule consists of a user, the
// word "read" or "write", and a key prefix:
//
//	# a comment
//	billing  write  invoices/
//	billing  read   users/
//	root     write  ""
//
// A user is the common name of a client certificate. Write permission includes
// read permission. The user and the prefix may be quoted as Go strings, which
// also suppresses [Permissions.Warnings]. The text may be UTF-8 or UTF-16, with
// a byte order mark. Lines end in LF or CRLF. CR alone is accepted if every
// line ends in it.
func ParsePermissions(text string) (*Permissions, error) {
	decoded, err := io.ReadAll(table.Decode(strings.NewReader(text)))
	if err != nil {
		return nil, err
	}
	// In a file with LF, a CR must not turn the rest of a comment into a grant.
	ending := "\n"
	if text = string(decoded); !strings.Contains(text, ending) {
		ending = "\r"
	}
	p := &Permissions{users: map[string]*user{}}
	for i, line := range strings.Split(text, ending) {
		switch line = strings.TrimSpace(strings.TrimPrefix(line, "\ufeff")); {
		case line == "":
		case line[0] == '#':
			if strings.Contains(line, "\r") {
				p.warnings = append(p.warnings, fmt.Sprintf("line %d: the comment continues after a carriage return: use one kind of line ending", i+1))
			}
		case !p.add(i+1, line):
			return nil, fmt.Errorf(`line %d is %.100q, expected a user, "read" or "write", and a prefix ("" for all keys)`, i+1, line)
		}
	}
	return p, nil
}

// mistakes are patterns in unquoted words that are taken literally.
var mistakes = []struct {
	pattern *regexp.Regexp
	warning string
}{
	{regexp.MustCompile(`[*?]|^\^`), `has no wildcards: a prefix covers all keys that begin with it, and each user needs a line`},
	{regexp.MustCompile("^['`\\p{Pi}\\p{Pf}„‚]|['`\"\\p{Pi}\\p{Pf}]$"), `includes its quotes: only straight double quotes are removed, and "" covers all keys`},
	{regexp.MustCompile(`[,;]`), `includes its comma or semicolon: write one user and one prefix per line`},
	{regexp.MustCompile(`[\pC\pZ\x{fffd}]`), `includes an invisible character or invalid UTF-8`},
}

func (p *Permissions) add(number int, line string) (ok bool) {
	words := permission.FindStringSubmatch(line)
	if words == nil {
		return false
	}
	name, nameErr := unquote(words[1])
	prefix, prefixErr := unquote(words[3])
	if name == "" || nameErr != nil || prefixErr != nil {
		return false
	}
	for _, word := range []string{words[1], words[3]} {
		for _, m := range mistakes {
			if word[0] != '"' && m.pattern.MatchString(word) {
				p.warnings = append(p.warnings, fmt.Sprintf("line %d: %+.100q is taken literally and %s", number, word, m.warning))
			}
		}
	}
	if p.users[name] == nil {
		p.users[name] = &user{name: name}
	}
	u := p.users[name]
	if u.read = append(u.read, kv.Prefix(prefix)); words[2] == "write" {
		u.write = append(u.write, kv.Prefix(prefix))
		u.leases, u.admin = true, u.admin || prefix == ""
	}
	return true
}

func unquote(word string) (string, error) {
	if word[0] == '"' {
		return strconv.Unquote(word)
	}
	return word, nil
}
