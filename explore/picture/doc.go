// Package picture draws runs of an explore.System as self-contained HTML pages,
// and serves an interactive explorer, for protocol authors. See
// [docs/check/pictures.md].
//
// A page has a lane for each node, an arrow for each message, and the state
// after each step:
//
//	picture.WriteViolation(file, system, violation) // returns an error
//	picture.WriteRun(file, system, &run)            // returns an error
//
// In a test, [Log] writes the page of a violation to the test's artifact
// directory, which go test -artifacts keeps, and logs its name:
//
//	picture.Log(t, system, violation)
//
// [Serve] lets a browser on the same machine choose the events of a run, until
// the context ends. It prints the URL to out, and returns an error:
//
//	picture.Serve(ctx, system, "127.0.0.1:0", os.Stdout)
//
// [docs/check/pictures.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/pictures.md
package picture
