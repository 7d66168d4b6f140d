//go:build extended

package architecture

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// maxPathLength leaves 100 characters for the directory of the clone. By default,
// Git for Windows creates no file whose absolute path has more than 259.
const maxPathLength = 159

var (
	// Other systems change or reject some names beyond ASCII.
	unportableCharacter = regexp.MustCompile(`[^[:print:]]|[<>:"|?*\\]|[ .]$`)
	deviceName          = regexp.MustCompile(`(?i)^(con|conin\$|conout\$|prn|aux|nul|com\d|lpt\d) *(\.|$)`)
)

// unportablePaths returns why a clone on Windows could not hold these files.
func unportablePaths(files []string) (found []string) {
	spelling := map[string]string{} // of files and directories, by their lowercase path
	for _, file := range files {
		if len(file) > maxPathLength {
			found = append(found, fmt.Sprintf("%s: longer than %d characters", file, maxPathLength))
		}
		for name := file; name != "."; name = path.Dir(name) {
			other, seen := spelling[strings.ToLower(name)]
			if other == name {
				break
			}
			spelling[strings.ToLower(name)] = name
			switch {
			case seen:
				found = append(found, name+": differs only in case from "+other)
			case unportableCharacter.MatchString(path.Base(name)):
				found = append(found, name+": has a character that is not portable")
			case deviceName.MatchString(path.Base(name)):
				found = append(found, name+": is the name of a device")
			}
		}
	}
	return found
}

func TestUnportablePathsAreFound(t *testing.T) {
	require.Empty(t, unportablePaths([]string{".ci/run", "a/console.go", "a/b c.aux", strings.Repeat("a", maxPathLength)}))
	for _, files := range [][]string{
		{"a/x.go", "a/X.go"}, {"a/x.go", "A/y.go"},
		{"a/12:00.log"}, {"why?/x"}, {"a./x"}, {"x "}, {"caf\u00e9"},
		{"a/aux.go"}, {"NUL/x"}, {"com1.tar.gz"},
		{strings.Repeat("a", maxPathLength+1)},
	} {
		require.Len(t, unportablePaths(files), 1, files)
	}
}

func TestACloneOnWindowsHasTheSameFiles(t *testing.T) {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		t.Skip("this copy of the module is not a Git checkout")
	}
	git := exec.CommandContext(t.Context(), "git", "-C", root, "ls-files", "-z", "--stage", "--eol")
	git.Stderr = os.Stderr
	listing, err := git.Output()
	require.NoError(t, err)

	var files, converted, special []string
	for entry := range strings.SplitSeq(strings.TrimSuffix(string(listing), "\x00"), "\x00") {
		columns := strings.SplitN(entry, "\t", 3)
		require.Len(t, columns, 3, entry)
		stage, lineEnds, file := columns[0], columns[1], columns[2]
		files = append(files, file)
		if !strings.HasPrefix(stage, "100") { // the mode of a regular file
			special = append(special, file)
		}
		if !strings.Contains(lineEnds, "attr/-text") {
			converted = append(converted, file)
		}
	}
	require.Empty(t, unportablePaths(files), "rename these files")
	require.Empty(t, special, "Git for Windows checks out a symbolic link as a text file")
	require.Empty(t, converted[:min(len(converted), 10)], "Git for Windows converts line ends: keep * -text in .gitattributes")
}
