//go:build extended

package released

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A release is a commit whose data and running clusters later versions accept.
type release struct {
	name, commit string
	fixtures     []fixture
	writers      []writer
	// currentDependencies lists the nested modules that are built with the
	// checkout's versions of third-party modules, instead of the release's. None
	// of those may define a stored format.
	currentDependencies []string
	// experiment, unless it is empty, is the GOEXPERIMENT of the writers.
	experiment string
}

// A writer is the test files of a package that write its fixtures, in tests
// whose names begin with TestWrite.
type writer struct {
	module, dir string   // from the root of the repository
	files       []string // from dir
}

var (
	releases = []release{
		release20c9781, releaseD16ed477, release81f45b62, release234cdcbd, releaseDd5ee4ed, releaseDd5ee4edOldJSON, release15c13a1f2,
	}

	release20c9781 = release{
		name: "20c9781", commit: "20c9781858779bb43e62259d94118f27bdbd3abb",
		fixtures: fixtures,
		writers: []writer{{".", "internal/selftest/released", []string{
			"transcript_test.go", "services_test.go", "testdata/writer/write_test.go", "testdata/writer/20c9781_test.go",
		}}},
		currentDependencies: []string{"kv/server"}, // saves compiling gRPC again
	}
	releaseD16ed477 = release{
		name: "d16ed477", commit: "d16ed4776283d16df55b00b7d84c2cae95522a89",
		fixtures: slices.Concat(fixtures, fixturesSinceD16ed477),
		writers: []writer{
			{".", "internal/selftest/released", []string{
				"transcript_test.go", "services_test.go", "services_d16ed477_test.go", "journal_test.go",
				"testdata/writer/write_test.go", "testdata/writer/since_d16ed477_test.go", "testdata/writer/d16ed477_test.go",
			}},
			{"kv/server", "kv/server", []string{"released_test.go", "testdata/writer/write_test.go"}},
		},
	}
	release81f45b62 = release{
		name: "81f45b62", commit: "81f45b6269aaeef33ec29dac7b05cd3b22ad403e",
		fixtures: slices.Concat(fixtures, fixturesSinceD16ed477, fixturesSince81f45b62),
		writers: []writer{
			{".", "internal/selftest/released", []string{
				"transcript_test.go", "services_test.go", "services_d16ed477_test.go", "journal_test.go",
				"services_81f45b62_test.go", "transactions_test.go",
				"testdata/writer/write_test.go", "testdata/writer/since_d16ed477_test.go",
				"testdata/writer/since_81f45b62_test.go", "testdata/writer/81f45b62_test.go",
			}},
			{"kv/server", "kv/server", []string{
				"released_test.go", "released_blob_test.go", "testdata/writer/write_test.go", "testdata/writer/blob_test.go",
			}},
		},
	}
	release234cdcbd = release{
		name: "234cdcbd", commit: "234cdcbd2e59878b875312c378690ed485ddf0b0",
		fixtures: slices.Concat(fixtures, fixturesSinceD16ed477, fixturesSince81f45b62, fixturesSince234cdcbd),
		writers: []writer{
			{".", "internal/selftest/released", []string{
				"transcript_test.go", "services_test.go", "services_d16ed477_test.go", "journal_test.go",
				"services_81f45b62_test.go", "transactions_test.go", "services_234cdcbd_test.go", "mappings_test.go",
				"testdata/writer/write_test.go", "testdata/writer/since_d16ed477_test.go",
				"testdata/writer/since_81f45b62_test.go", "testdata/writer/since_234cdcbd_test.go",
				"testdata/writer/segments_test.go", "testdata/writer/234cdcbd_test.go",
			}},
			{"kv/server", "kv/server", []string{
				"released_test.go", "released_blob_test.go",
				"testdata/writer/write_test.go", "testdata/writer/blob_test.go", "testdata/writer/schemes_test.go",
			}},
		},
	}
	releaseDd5ee4ed = release{
		name: "dd5ee4ed", commit: "dd5ee4ed071b2312eeecc1e86f415075bfbc436f",
		fixtures: release234cdcbd.fixtures,
		writers: []writer{
			{".", "internal/selftest/released", []string{
				"transcript_test.go", "services_test.go", "services_d16ed477_test.go", "journal_test.go",
				"services_81f45b62_test.go", "transactions_test.go", "services_234cdcbd_test.go", "mappings_test.go",
				"services_dd5ee4ed_test.go",
				"testdata/writer/write_test.go", "testdata/writer/since_d16ed477_test.go",
				"testdata/writer/since_81f45b62_test.go", "testdata/writer/since_234cdcbd_test.go",
				"testdata/writer/segments_test.go", "testdata/writer/since_dd5ee4ed_test.go",
				"testdata/writer/dd5ee4ed_test.go",
			}},
			{"kv/server", "kv/server", []string{
				"released_test.go", "released_blob_test.go",
				"testdata/writer/write_test.go", "testdata/writer/blob_test.go", "testdata/writer/schemes_test.go",
				"testdata/writer/alarm_test.go",
			}},
		},
	}
	// This is release 6 with the encoding/json of Go 1.26. Its writer is small,
	// because the standard library is compiled again for it.
	releaseDd5ee4edOldJSON = release{
		name: "dd5ee4ed-old-json", commit: releaseDd5ee4ed.commit,
		writers: []writer{{".", "internal/selftest/released", []string{
			"journal_test.go", "clipper_test.go", "testdata/writer/clips_test.go", "testdata/writer/dd5ee4ed_old_json_test.go",
		}}},
		experiment: "nojsonv2",
	}
	release15c13a1f2 = release{
		name: "15c13a1f2", commit: "15c13a1f279fe62b1f8762dd47a67c9fd86c8920",
		fixtures: slices.Concat(releaseDd5ee4ed.fixtures, fixturesSince15c13a1f2),
		writers: []writer{
			{".", "internal/selftest/released", []string{
				"transcript_test.go", "services_test.go", "services_d16ed477_test.go", "journal_test.go",
				"services_81f45b62_test.go", "transactions_test.go", "services_234cdcbd_test.go", "mappings_test.go",
				"services_dd5ee4ed_test.go", "clipper_test.go",
				"services_15c13a1f2_test.go", "values_test.go", "samples_test.go", "describe_test.go",
				"testdata/writer/write_test.go", "testdata/writer/since_d16ed477_test.go",
				"testdata/writer/since_81f45b62_test.go", "testdata/writer/since_234cdcbd_test.go",
				"testdata/writer/segments_test.go", "testdata/writer/since_dd5ee4ed_test.go",
				"testdata/writer/clips_test.go", "testdata/writer/since_15c13a1f2_test.go",
				"testdata/writer/15c13a1f2_test.go",
			}},
			{"kv/server", "kv/server", []string{
				"released_test.go", "released_blob_test.go",
				"testdata/writer/write_test.go", "testdata/writer/blob_test.go", "testdata/writer/schemes_test.go",
				"testdata/writer/alarm_test.go", "testdata/writer/shared_test.go",
			}},
			{"compat/raft", "compat/raft", []string{
				"cluster_test.go", "program_test.go", "released_test.go", "testdata/writer/write_test.go",
			}},
		},
	}
)

var writeRelease = flag.String("write", "", "run TestWriteFixtures, which overwrites the fixtures of this `release`")

func TestWriteFixtures(t *testing.T) {
	if *writeRelease == "" {
		t.Skip("run it with: go test -tags extended ./internal/selftest/released -run TestWriteFixtures -write RELEASE")
	}
	i := slices.IndexFunc(releases, func(r release) bool { return r.name == *writeRelease })
	require.NotEqual(t, -1, i, "unknown release %q: add it to releases_test.go", *writeRelease)
	if experiment := releases[i].experiment; experiment != "" {
		t.Setenv("GOEXPERIMENT", experiment)
	}
	old := releases[i].export(t)
	for _, w := range releases[i].writers {
		t.Run(filepath.Base(w.dir), func(t *testing.T) {
			program := old.compile(t, w.module, "test", "-c", "-vet=off", "-tags=extended", "-overlay", w.overlay(t, old), modulePath+"/"+w.dir)
			cmd := exec.Command(program.path, "-test.run=^TestWrite", "-test.v", "-test.timeout=5m")
			cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Join(checkout.dir, w.dir), t.Output(), t.Output()
			cmd.Env = append(cmd.Environ(), "TENET_RELEASE="+old.name, "TENET_RELEASE_TREE="+old.dir)
			output := filepath.Join(cmd.Dir, "testdata", old.name)
			require.NoError(t, os.MkdirAll(output, 0o755))
			require.NoError(t, os.WriteFile(filepath.Join(output, ".gitattributes"), []byte("* -text\n"), 0o644))
			require.NoError(t, cmd.Run())
		})
	}
}

// overlay returns a file for the go command's flag -overlay, which replaces the
// released package's tests with the writer.
func (w writer) overlay(t *testing.T, old tree) string {
	replace := map[string]string{}
	for _, file := range must(filepath.Glob(filepath.Join(old.dir, w.dir, "*_test.go"))) {
		replace[file] = ""
	}
	for _, file := range w.files {
		replace[filepath.Join(old.dir, w.dir, filepath.Base(file))] = filepath.Join(checkout.dir, w.dir, file)
	}
	file := filepath.Join(t.TempDir(), "overlay.json")
	require.NoError(t, os.WriteFile(file, must(json.Marshal(map[string]any{"Replace": replace})), 0o644))
	return file
}
