package semantic

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// Source is the text of a module.
type Source struct {
	File     string // for messages
	Text     []byte
	Standard bool // it comes from the library; see Module.Standard
}

// Finder returns the text of the module with the given name. The error is a
// *NotFoundError if there is no such module.
type Finder func(name string) (Source, error)

// NotFoundError reports that a module was not found, and where it was looked
// for. It wraps fs.ErrNotExist.
type NotFoundError struct {
	Module string
	Looked []string // places that were searched, in order
}

func (e *NotFoundError) Error() string {
	where := "no place to look was given"
	if len(e.Looked) > 0 {
		where = "looked in " + strings.Join(e.Looked, ", ")
	}
	return fmt.Sprintf("cannot find module %s (%s)", e.Module, where)
}

// Unwrap returns fs.ErrNotExist.
func (e *NotFoundError) Unwrap() error { return fs.ErrNotExist }

// Folder finds modules in a directory of a file system: the module M is the
// file M.tla. Messages show the directory as name, or as its path if name is "".
func Folder(fsys fs.FS, folder, name string) Finder {
	return func(module string) (Source, error) {
		file := module + ".tla"
		text, err := fs.ReadFile(fsys, path.Join(folder, file))
		if errors.Is(err, fs.ErrNotExist) {
			place := name
			if place == "" {
				place = folder
			}
			return Source{}, &NotFoundError{Module: module, Looked: []string{place}}
		}
		if err != nil {
			return Source{}, fmt.Errorf("cannot read module %s: %w", module, err)
		}
		return Source{File: path.Join(name, file), Text: text}, nil
	}
}

// Library finds modules with find. This function returns nil if it does not
// have the module. Its second result becomes Source.Standard.
func Library(find func(name string) (text []byte, standard bool)) Finder {
	return func(module string) (Source, error) {
		text, standard := find(module)
		if text == nil {
			return Source{}, &NotFoundError{Module: module, Looked: []string{"the library"}}
		}
		return Source{File: module + ".tla", Text: text, Standard: standard}, nil
	}
}

// Following finds the modules that follow the first module of a file.
func Following(fsys fs.FS, file, name string) Finder {
	return func(module string) (Source, error) {
		text, err := fs.ReadFile(fsys, file)
		if err != nil {
			return Source{}, &NotFoundError{Module: module, Looked: []string{name}}
		}
		header := regexp.MustCompile(`(?m)^.*-{4,} *MODULE +` + regexp.QuoteMeta(module) + ` *-{4,}`)
		at := header.FindIndex(text)
		if at == nil {
			return Source{}, &NotFoundError{Module: module, Looked: []string{name}}
		}
		// Keep the lines before the module as empty lines, so that places are
		// those of the file.
		lines := bytes.Repeat([]byte{'\n'}, bytes.Count(text[:at[0]], []byte{'\n'}))
		return Source{File: name, Text: append(lines, text[at[0]:]...)}, nil
	}
}

// First returns a module from the first of the finders that has it.
func First(finders ...Finder) Finder {
	return func(module string) (Source, error) {
		missing := &NotFoundError{Module: module}
		for _, find := range finders {
			source, err := find(module)
			var none *NotFoundError
			if !errors.As(err, &none) {
				return source, err
			}
			missing.Looked = append(missing.Looked, none.Looked...)
		}
		return Source{}, missing
	}
}
