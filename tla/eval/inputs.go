package eval

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
)

const fileInput = "the file "

// Inputs returns a digest of each input that the program's results depend on:
// modules, the configuration, the files that it has read so far, and, if it
// uses IOEnv, the environment variables whose names occur in its modules or its
// configuration. The keys describe the inputs, as in "the module Counter".
//
// earlier may be the result in another process. Its files are read too, so that
// the two results are equal if no input has changed.
func (p *Program) Inputs(earlier map[string]string) map[string]string {
	inputs := map[string]string{}
	if p.spec == nil {
		return inputs
	}
	model := *p.model
	model.File = ""
	text, _ := json.Marshal(model) // it has only texts, numbers and slices
	inputs["the configuration"] = digest(text)
	own := []string{string(text)}
	for name, m := range p.spec.Modules {
		if inputs["the module "+name] = digest([]byte(strings.Join(m.Syntax.Lines, "\n"))); !m.Standard {
			own = append(own, m.Syntax.Lines...)
		}
	}
	addEnvironment(inputs, strings.Join(own, "\n"))
	p.files.addDigests(inputs, earlier)
	return inputs
}

var word = regexp.MustCompile(`\w+`)

// addEnvironment adds the environment variables that a text may read. The whole
// environment would differ between any two shells.
func addEnvironment(inputs map[string]string, text string) {
	if !strings.Contains(text, "IOEnv") {
		return
	}
	for _, name := range word.FindAllString(text, -1) {
		if value, set := os.LookupEnv(name); set && name != "_" {
			inputs["the environment variable "+name] = digest([]byte(value))
		}
	}
}

func (f *files) addDigests(inputs, earlier map[string]string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for input := range earlier {
		if name, isFile := strings.CutPrefix(input, fileInput); isFile && f.fsys != nil && f.digests[name] == "" {
			_, _ = f.digested(name) // an error changes the digest
		}
	}
	for name, sum := range f.digests {
		inputs[fileInput+name] = sum
	}
}

// digested is like text, and notes the digest of the file. The caller holds the
// lock.
func (f *files) digested(name string) ([]byte, error) {
	text, err := f.text(name)
	if f.digests[name] = digest(text); err != nil {
		f.digests[name] = "unreadable"
	}
	return text, err
}

func digest(b []byte) string { return fmt.Sprintf("%x", sha256.Sum256(b)) }
