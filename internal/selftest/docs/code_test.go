//go:build extended

package docs

import (
	"go/scanner"
	"go/token"
	"regexp"
	"strings"
	"testing"
)

// tokens returns Go code without its layout and comments.
func tokens(code string) string {
	var s scanner.Scanner
	var out strings.Builder
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)
	for {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return out.String()
		case kind == token.SEMICOLON:
		case text != "":
			out.WriteString(" " + text + " ")
		default:
			out.WriteString(" " + kind.String() + " ")
		}
	}
}

var omission = regexp.MustCompile(`(?m)^\s*// \.\.\..*$`)

// containsInOrder reports whether source has all parts, one after the other.
func containsInOrder(source string, parts []string) (found bool) {
	for _, part := range parts {
		if _, source, found = strings.Cut(source, part); !found {
			break
		}
	}
	return found
}

func TestGoBlocksAreExcerpts(t *testing.T) {
	sources := files(t, ".go")
	for path, text := range sources {
		sources[path] = tokens(text)
	}
	check(t, func(p page) (faults []string) {
	blocks:
		for _, b := range p.blocks {
			if b.info != "go" {
				continue
			}
			parts := omission.Split(b.text, -1)
			for i := range parts {
				parts[i] = tokens(parts[i])
			}
			for _, source := range sources {
				if containsInOrder(source, parts) {
					continue blocks
				}
			}
			faults = append(faults, "no Go file has this code; add it to an example:\n"+b.text)
		}
		return faults
	}, "```go\nnode.NoSuchMethod()\n```", "```go\nfunc main() {\n// ...\npackage main\n```")
}
