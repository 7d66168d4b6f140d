package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkPageIsNoInput protects the first file of "--page rec/*.csv", which the shell
// makes the name of the page. Any other file may be replaced, whatever its name.
func checkPageIsNoInput(page string, inputs []string) error {
	if page == "" || page == "none" || filepath.Ext(page) == ".html" {
		return nil
	}
	isNamedAlike := slices.ContainsFunc(inputs, func(input string) bool {
		return input != "-" && filepath.Ext(input) == filepath.Ext(page)
	})
	if !isNamedAlike || !holdsOtherThanAPage(page) {
		return nil
	}
	return fmt.Errorf("%s looks like one of the histories, and is not replaced by the page: expected a new file, or a name that ends in .html", page)
}

// holdsOtherThanAPage reports whether a regular file has content that is not HTML.
func holdsOtherThanAPage(name string) bool {
	// A pipe or a device must not be opened here: that could block.
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false
	}
	file, err := os.Open(name)
	if err != nil {
		return true
	}
	defer file.Close() //nolint:errcheck // it was only read
	const doctype = "<!doctype"
	start, err := io.ReadAll(io.LimitReader(file, int64(len(doctype))))
	return err != nil || !bytes.EqualFold(start, []byte(doctype))
}

// createPage writes a page about the history in the named file, and returns the
// name of the page. This is the name that the user gave, or a new file in the
// temporary directory.
func (f *checkFlags) createPage(of string, write func(io.Writer) error) (string, error) {
	file, err := f.openPage(of)
	if err != nil {
		return "", err
	}
	if err := errors.Join(write(file), file.Close()); err != nil {
		return "", err
	}
	return file.Name(), nil
}

func (f *checkFlags) openPage(of string) (*os.File, error) {
	if f.page != "" {
		return os.Create(f.page)
	}
	base := filepath.Base(of)
	if of == "-" {
		base = "stdin"
	}
	return os.CreateTemp("", "tenet-"+strings.TrimSuffix(base, filepath.Ext(base))+"-*.html")
}
