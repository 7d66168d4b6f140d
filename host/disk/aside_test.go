package disk_test

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
)

// windowsFolder is a simulated directory with the rules of Windows. An open file
// cannot be replaced. If it is removed, its name stays in use until it is closed.
// Renames are written through. It is not safe for concurrent use.
type windowsFolder struct {
	disk.Folder
	files map[string]*fileState
	// beforeChange precedes each rename and removal, which fails with its error.
	beforeChange func() error
}

type fileState struct {
	handles int
	removed bool
	name    string
}

func likeWindows(f disk.Folder) *windowsFolder {
	return &windowsFolder{Folder: f, files: map[string]*fileState{}, beforeChange: func() error { return nil }}
}

func (f *windowsFolder) state(name string) *fileState {
	if f.files[name] == nil {
		f.files[name] = &fileState{name: name}
	}
	return f.files[name]
}

func (f *windowsFolder) Create(name string) (disk.File, error) { return f.open(name, f.Folder.Create) }
func (f *windowsFolder) Open(name string) (disk.File, error)   { return f.open(name, f.Folder.Open) }

func (f *windowsFolder) open(name string, open func(string) (disk.File, error)) (disk.File, error) {
	state := f.state(name)
	if state.removed {
		return nil, fs.ErrPermission
	}
	file, err := open(name)
	if err != nil {
		return nil, err
	}
	state.handles++
	return windowsFile{file, f, state}, nil
}

func (f *windowsFolder) Rename(from, to string) error {
	if err := f.beforeChange(); err != nil {
		return err
	}
	state := f.state(from)
	if state.removed || f.state(to).handles > 0 {
		return fs.ErrPermission
	}
	if err := f.Folder.Rename(from, to); err != nil {
		return err
	}
	delete(f.files, from)
	state.name = to
	f.files[to] = state
	return f.Sync()
}

func (f *windowsFolder) Remove(name string) error {
	if err := f.beforeChange(); err != nil {
		return err
	}
	state := f.state(name)
	if state.removed {
		return fs.ErrPermission
	}
	if state.handles == 0 {
		return f.Folder.Remove(name)
	}
	state.removed = true
	return nil
}

type windowsFile struct {
	disk.File
	folder *windowsFolder
	state  *fileState
}

func (f windowsFile) Close() error {
	if err := f.File.Close(); err != nil {
		return err
	}
	f.state.handles--
	if f.state.handles > 0 || !f.state.removed {
		return nil
	}
	f.state.removed = false
	return f.folder.Folder.Remove(f.state.name)
}

// createOpen creates a durable file, and leaves it open.
func createOpen(t *testing.T, folder disk.Folder, name, content string) disk.File {
	t.Helper()
	file, err := folder.Create(name)
	require.NoError(t, err)
	_, err = file.WriteAt([]byte(content), 0)
	require.NoError(t, errors.Join(err, file.Sync(), folder.Sync()))
	return file
}

func readAndClose(t *testing.T, file disk.File) string {
	t.Helper()
	content, err := io.ReadAll(io.NewSectionReader(file, 0, 100))
	require.NoError(t, errors.Join(err, file.Close()))
	return string(content)
}

// filesOf returns the content of each file, by name.
func filesOf(t *testing.T, folder disk.Folder) map[string]string {
	t.Helper()
	names, err := folder.Names()
	require.NoError(t, err)
	files := map[string]string{}
	for _, name := range names {
		file, err := folder.Open(name)
		require.NoError(t, err)
		files[name] = readAndClose(t, file)
	}
	require.Len(t, names, len(files), "a name is listed twice")
	return files
}

func TestTheFolderForWindowsKeepsTheContract(t *testing.T) {
	testFolder(t, disk.NewAsideFolder(likeWindows(disktest.New(1).Folder())))
}

func TestOpenFilesCanBeReplacedAndRemoved(t *testing.T) {
	parent, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	onDisk, err := parent.Sub("sub")
	require.NoError(t, err)
	for name, folder := range map[string]disk.Folder{
		"os":               onDisk,
		"simulated":        disktest.New(1).Folder(),
		"rules of Windows": disk.NewAsideFolder(likeWindows(disktest.New(1).Folder())),
	} {
		t.Run(name, func(t *testing.T) {
			first := createOpen(t, folder, "x", "first")
			second := createOpen(t, folder, "y", "second")
			require.NoError(t, folder.Rename("y", "x"))
			third := createOpen(t, folder, "y", "third")
			require.NoError(t, folder.Rename("y", "x"))
			require.Equal(t, map[string]string{"x": "third"}, filesOf(t, folder))

			require.NoError(t, folder.Remove("x"))
			require.Empty(t, filesOf(t, folder))
			require.ErrorIs(t, folder.Remove("x"), fs.ErrNotExist)
			fourth := createOpen(t, folder, "x", "fourth")

			require.Equal(t, "first", readAndClose(t, first))
			require.Equal(t, "second", readAndClose(t, second))
			require.Equal(t, "third", readAndClose(t, third))
			require.Equal(t, "fourth", readAndClose(t, fourth))
			require.Equal(t, map[string]string{"x": "fourth"}, filesOf(t, folder))
		})
	}
	require.Error(t, parent.Remove("sub"), "it has a file")
	require.NoError(t, onDisk.Remove("x"))
	require.NoError(t, parent.Remove("sub"), "no hidden file is left")
}

// replacementSteps counts the renames and removals that replace an open file.
const replacementSteps = 5

// failReplacement renames "new" over the open file "x". The given step fails,
// after a call of fault.
func failReplacement(t *testing.T, d *disktest.Disk, step int, fault func()) {
	t.Helper()
	windows := likeWindows(d.Folder())
	folder := disk.NewAsideFolder(windows)
	createOpen(t, folder, "x", "old")
	createOpen(t, folder, "new", "new")
	steps := 0
	windows.beforeChange = func() error {
		steps++
		if steps != step {
			return nil
		}
		fault()
		return errors.New("injected fault")
	}
	err := folder.Rename("new", "x")
	require.GreaterOrEqual(t, steps, step)
	require.LessOrEqual(t, steps, replacementSteps)
	require.Equal(t, step < replacementSteps, err != nil, "only the last step is optional: %v", err)
}

func TestAnInterruptedReplacementLeavesTheOldFileOrTheNewOne(t *testing.T) {
	before := map[string]string{"x": "old", "new": "new"}
	after := map[string]string{"x": "new"}
	for i, want := range [replacementSteps]map[string]string{before, before, before, after, after} {
		// Each of these is the first change after the restart.
		for name, change := range map[string]func(*testing.T, disk.Folder){
			"create": func(t *testing.T, folder disk.Folder) {
				_, err := folder.Create("x")
				require.ErrorIs(t, err, fs.ErrExist)
				require.Equal(t, want, filesOf(t, folder))
			},
			"remove": func(t *testing.T, folder disk.Folder) {
				require.NoError(t, folder.Remove("x"))
				require.NotContains(t, filesOf(t, folder), "x")
			},
			"rename": func(t *testing.T, folder disk.Folder) {
				require.NoError(t, folder.Rename("x", "y"))
				require.NotContains(t, filesOf(t, folder), "x")
				require.Equal(t, want["x"], filesOf(t, folder)["y"])
			},
			"replace": func(t *testing.T, folder disk.Folder) {
				require.NoError(t, createOpen(t, folder, "y", "newer").Close())
				require.NoError(t, folder.Rename("y", "x"))
				require.Equal(t, "newer", filesOf(t, folder)["x"])
			},
		} {
			t.Run(fmt.Sprintf("step %d, then %s", i+1, name), func(t *testing.T) {
				for _, powerLoss := range []bool{false, true} {
					d := disktest.New(1)
					failReplacement(t, d, i+1, func() {
						if powerLoss {
							d.Crash()
						}
					})
					folder := disk.NewAsideFolder(likeWindows(d.Folder()))
					require.Equal(t, want, filesOf(t, folder))
					change(t, folder)
					require.Equal(t, filesOf(t, folder), filesOf(t, d.Folder()), "no hidden file is left")
				}
			})
		}
	}
}
