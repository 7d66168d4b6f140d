// Package corrupt enumerates the ways in which the files of a data directory
// can be corrupted, for Tenet's own tests.
package corrupt

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
)

const (
	sectorBytes = 512
	pageBytes   = 4096
)

// Image is the contents of a directory tree, by slash-separated path.
type Image map[string][]byte

// Read returns the image of a directory.
func Read(dir disk.Folder) (Image, error) {
	image := Image{}
	return image, image.read(dir, "")
}

func (m Image) read(dir disk.Folder, prefix string) error {
	names, err := dir.Names()
	if err != nil {
		return err
	}
	for _, name := range names {
		file, err := dir.Open(name)
		if err != nil {
			return err
		}
		m[prefix+name], err = io.ReadAll(io.NewSectionReader(file, 0, math.MaxInt64))
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
	}
	subs, err := dir.Subs()
	for _, name := range subs {
		sub, err := dir.Sub(name)
		if err == nil {
			m[prefix+name+"/"] = nil
			err = m.read(sub, prefix+name+"/")
		}
		if err != nil {
			return err
		}
	}
	return err
}

// Write durably writes the image to an empty directory.
func (m Image) Write(root disk.Folder) (err error) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		dir, parts := root, strings.Split(name, "/")
		for _, sub := range parts[:len(parts)-1] {
			if dir, err = dir.Sub(sub); err != nil {
				return err
			}
		}
		if strings.HasSuffix(name, "/") {
			continue
		}
		file, err := dir.Create(path.Base(name))
		if err != nil {
			return err
		}
		_, err = file.WriteAt(m[name], 0)
		if err := errors.Join(err, file.Sync(), file.Close(), dir.Sync()); err != nil {
			return err
		}
	}
	return nil
}

// Fault is one corruption of an image.
type Fault struct {
	Name   string
	change func(Image)
}

// With returns a copy of the image that has the fault.
func (m Image) With(f Fault) Image {
	c := maps.Clone(m)
	f.change(c)
	return c
}

// Faults lists the faults of each file in turn:
//
//   - The file is deleted: alone, with all earlier files of its directory and
//     extension, and with all later ones.
//   - A bit is flipped in every stride-th byte that is not zero.
//   - Each sector with data is zeroed, and so is each page.
//   - From each such sector on, the file is zeroed or truncated.
func (m Image) Faults(stride int) (all []Fault) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(m)), func(name string) bool { return strings.HasSuffix(name, "/") })
	for _, name := range names {
		kin := slices.DeleteFunc(slices.Clone(names), func(other string) bool {
			return path.Dir(other) != path.Dir(name) || path.Ext(other) != path.Ext(name)
		})
		all = append(all, deletion(name))
		if at := slices.Index(kin, name); len(kin) > 1 {
			all = append(all, deletion(kin[:at+1]...), deletion(kin[at:]...))
		}
		all = append(all, edits(name, m[name], stride)...)
	}
	return all
}

func deletion(names ...string) Fault {
	return Fault{"delete " + strings.Join(names, ", "), func(m Image) {
		for _, name := range names {
			delete(m, name)
		}
	}}
}

func edits(name string, content []byte, stride int) (all []Fault) {
	add := func(what string, at int, edit func([]byte) []byte) {
		all = append(all, Fault{fmt.Sprintf("%s %s at %d", what, name, at), func(m Image) { m[name] = edit(bytes.Clone(content)) }})
	}
	zero := func(what string, at, n int) bool {
		end := min(at+n, len(content))
		hasData := len(bytes.Trim(content[at:end], "\x00")) > 0
		if hasData {
			add(what, at, func(b []byte) []byte { clear(b[at:end]); return b })
		}
		return hasData
	}
	seen := 0
	for at, b := range content {
		if b != 0 {
			if seen%stride == 0 {
				add("flip a bit of", at, func(b []byte) []byte { b[at] ^= 1 << (at % 8); return b })
			}
			seen++
		}
		if at%pageBytes == 0 {
			zero("zero a page of", at, pageBytes)
		}
		if at%sectorBytes == 0 && zero("zero a sector of", at, sectorBytes) {
			add("zero the rest of", at, func(b []byte) []byte { clear(b[at:]); return b })
			add("truncate", at, func(b []byte) []byte { return b[:at] })
		}
	}
	return all
}
