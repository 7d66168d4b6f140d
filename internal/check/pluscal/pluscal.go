// Package pluscal detects a missing or stale PlusCal translation in a TLA+
// module, for Tenet's own commands. It does not parse PlusCal.
package pluscal

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
)

// Module is a TLA+ module with a PlusCal algorithm.
type Module struct {
	file        string
	line        int    // of the algorithm
	algorithm   string // to the end of the file
	header      string // the BEGIN TRANSLATION line
	translation string
}

var (
	begin       = regexp.MustCompile(`--(algorithm|fair\s+algorithm)\s+\w+`)
	translation = regexp.MustCompile(`(?m)^(.*\bBEGIN +TRANSLATION\b.*)\n((?s).*?)^.*\bEND +TRANSLATION\b`) //nolint:gocritic // with (?m), ^ is the start of a line
	moduleEnd   = regexp.MustCompile(`(?m)^={4,}`)
	checksums   = regexp.MustCompile(`(?i:ch(?:ec)?ksum\((p|t)[a-z+]+\))\s*=\s*"(\w+)"`)
	token       = regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"|\\\*.*|\(\*|\*\)|\\?\w+|:=|\|\||\|->|->|<<|>>|[<>/=]=|=[<>]|\S`)
)

// Find returns the module, or nil if the text has no algorithm in a comment
// before the end of the module.
func Find(file, text string) *Module {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	at := begin.FindStringIndex(text)
	if len(at) == 0 || moduleEnd.MatchString(text[:at[0]]) {
		return nil
	}
	if before := text[:at[0]]; strings.Count(before, "(*") <= strings.Count(before, "*)") {
		return nil
	}
	m := &Module{file: file, line: 1 + strings.Count(text[:at[0]], "\n"), algorithm: text[at[1]:]}
	if found := translation.FindStringSubmatch(text); found != nil {
		m.header, m.translation = found[1], found[2]
	}
	return m
}

// tokens returns the tokens before the end of the enclosing comment.
func tokens(text string) (all []string) {
	depth := 0
	for _, t := range token.FindAllString(text, -1) {
		switch {
		case t == "(*":
			depth++
		case t == "*)" && depth == 0:
			return all
		case t == "*)":
			depth--
		case depth == 0 && !strings.HasPrefix(t, `\*`):
			all = append(all, t)
		}
	}
	return all
}

// checksum returns the recorded checksum of the algorithm ("p") or of the
// translation ("t"), or "".
func (m *Module) checksum(of string) string {
	for _, found := range checksums.FindAllStringSubmatch(m.header, -1) {
		if strings.EqualFold(found[1], of) {
			return found[2]
		}
	}
	return ""
}

// Translated reports whether the module has a translation.
func (m *Module) Translated() bool { return strings.TrimSpace(m.translation) != "" }

// Problem describes what the text alone shows to be wrong, or returns "": the
// translation is missing, was edited, or lacks a phrase of the algorithm, such
// as n + 1. Other changes to the algorithm need [Module.Compare].
func (m *Module) Problem() string {
	if !m.Translated() {
		return m.describe("has no translation")
	}
	if m.edited() {
		return m.describe("has a translation that was edited by hand")
	}
	if phrase := m.missingPhrase(); phrase != "" {
		return m.describe("has changed since its translation, which lacks " + phrase)
	}
	return ""
}

// edited reports whether the translation differs from its recorded checksum.
func (m *Module) edited() bool {
	sum := fmt.Sprintf("%x", crc32.ChecksumIEEE([]byte(strings.ReplaceAll(m.translation, "\n", ""))))
	recorded := m.checksum("t")
	return recorded != "" && recorded != sum
}

// Stale reports whether the Problem is that the algorithm has changed since its
// translation.
func (m *Module) Stale() bool {
	return m.Translated() && !m.edited() && m.missingPhrase() != ""
}

// Comparable reports whether the translation records the algorithm's checksum.
// Without it, a difference may come from another version of the translator.
func (m *Module) Comparable() bool { return m.checksum("p") != "" }

// Compare is like Problem, given the module as the translator rewrites it.
func (m *Module) Compare(retranslated string) string {
	fresh := Find(m.file, retranslated)
	if fresh == nil {
		return m.describe("has changed since its translation, and the translator rejects it")
	}
	// All fair algorithms have the same checksum, and other checksums depend on
	// the version of the translator. So does the position of pc in lists.
	essence := func(text string) []string {
		return slices.DeleteFunc(tokens(text), func(t string) bool { return t == "pc" || t == "," })
	}
	if sum := m.checksum("p"); (sum == fairChecksum || sum != fresh.checksum("p")) && !slices.Equal(essence(m.translation), essence(fresh.translation)) {
		return m.describe("has changed since its translation")
	}
	return ""
}

var fairChecksum = fmt.Sprintf("%x", crc32.ChecksumIEEE([]byte("fair")))

// Uncertain describes a module whose translation could not be compared with a new
// one, for some reason.
func (m *Module) Uncertain(reason string) string {
	return m.describe("was only partly compared with its translation (" + reason + ")")
}

func (m *Module) describe(problem string) string {
	argument := m.file
	if strings.ContainsAny(argument, " ()&;'") {
		argument = `"` + argument + `"`
	}
	return fmt.Sprintf("%s:%d: the PlusCal algorithm %s; translate it with: java -cp tla2tools.jar pcal.trans -nocfg %s", m.file, m.line, problem, argument)
}
