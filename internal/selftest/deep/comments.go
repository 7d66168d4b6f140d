package main

import (
	"bytes"
	"go/scanner"
	"go/token"
	"path"
	"regexp"
	"strings"
)

// withoutComments returns what a program or a model checker sees of a file, so that
// an edit of a comment makes no check due.
func withoutComments(file string, content []byte) []byte {
	if strings.Contains("/"+file, "/testdata/") {
		return content // a test may read all of it
	}
	switch path.Ext(file) {
	case ".go":
		return goTokens(content)
	case ".tla", ".cfg":
		return tlaWithoutComments(content)
	case ".mod", ".sum":
		// The workspace builds the checkout, whichever version a nested module pins.
		return pinLine.ReplaceAll(content, nil)
	}
	return content
}

var (
	// pinLine matches a line of go.mod or go.sum about a pinned commit of Tenet.
	pinLine = regexp.MustCompile(`(?m)^.*` + regexp.QuoteMeta(modulePath) + `\S* v0\.0\.0-\d{14}-.*\n`)
	// goDirective matches comments such as //go:embed and //proof:node.
	goDirective = regexp.MustCompile(`^//(line |[a-z]+:[a-z])`)
	// exampleOutput matches the comment with which the output of an example begins.
	exampleOutput = regexp.MustCompile(`(?i)^(//|/\*)\s*(unordered )?output:`)
)

// goTokens returns the tokens of Go source, one a line. Of the comments, it keeps
// directives and the outputs of examples.
func goTokens(source []byte) []byte {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, scanner.ScanComments)
	var tokens bytes.Buffer
	inOutput := false
	for {
		_, kind, text := s.Scan()
		switch {
		case kind == token.EOF:
			return tokens.Bytes()
		case kind == token.COMMENT:
			inOutput = inOutput || exampleOutput.MatchString(text)
			if !inOutput && !goDirective.MatchString(text) {
				continue
			}
		default:
			inOutput = false
		}
		if text == "" {
			text = kind.String()
		}
		tokens.WriteString(text)
		tokens.WriteByte('\n')
	}
}

// tlaWithoutComments replaces the comments of TLA+ with spaces, because the column
// of a token has a meaning. It drops empty lines, and spaces at the end of a line.
func tlaWithoutComments(source []byte) []byte {
	var kept bytes.Buffer
	depth := 0 // of nested block comments
	for line := range bytes.Lines(source) {
		var code string
		code, depth = tlaCode(string(line), depth)
		if code = strings.TrimRight(code, " \t\r\n"); code != "" {
			kept.WriteString(code + "\n")
		}
	}
	return kept.Bytes()
}

// tlaPiece matches a comment's delimiter, a string, a run of characters that can
// begin neither, or any other character.
var tlaPiece = regexp.MustCompile(`^(?s:\(\*|\*\)|\\\*|"(\\.|[^"\\])*"|[^(*\\"]+|.)`)

// tlaCode blanks the comments of one line. It takes the depth of block comments at
// the start of the line, and returns that at its end.
func tlaCode(line string, depth int) (string, int) {
	var code strings.Builder
	for line != "" {
		piece := tlaPiece.FindString(line)
		if depth > 0 && (piece[0] == '"' || piece[0] == '\\') {
			piece = line[:1] // within a comment, quotes and backslashes mean nothing
		}
		line = line[len(piece):]

		switch {
		case piece == `\*`:
			return code.String(), depth
		case piece == "(*":
			depth++
		case depth == 0:
			code.WriteString(piece)
			continue
		case piece == "*)":
			depth--
		}
		code.WriteString(strings.Repeat(" ", len(piece)))
	}
	return code.String(), depth
}
