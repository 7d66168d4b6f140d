// Package pageshell is the frame of Tenet's self-contained HTML pages: the
// heading, the colors and the content security policy.
package pageshell

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
)

var (
	//go:embed shell.html
	frame string
	//go:embed shell.css
	baseStyle string
)

// Template returns the template of a page with this body, style sheet and
// script, which must be constants. The page loads nothing, and no other style
// or script applies to it.
//
// The template's data needs the string fields Title, Verdict, Mark, Reason and
// Command, and Facts, a slice of structs with a Name and a Value.
func Template(body, style, script string) *template.Template {
	style = baseStyle + style
	policy := "default-src 'none'; base-uri 'none'; form-action 'none'; script-src " + hash(script) + "; style-src " + hash(style)
	t := template.Must(template.New("page").Funcs(template.FuncMap{
		"policy": func() string { return policy },
		"style":  func() template.CSS { return template.CSS(style) }, //nolint:gosec // a constant
		"script": func() template.JS { return template.JS(script) },  //nolint:gosec // a constant
	}).Parse(frame))
	template.Must(t.New("body").Parse(body))
	return t
}

func hash(s string) string {
	sum := sha256.Sum256([]byte(s))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
