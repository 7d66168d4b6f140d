// Package oldapi holds code written against a release, for Tenet's own tests.
// The code must still compile and work where declarations have since changed:
//
//	go test -tags extended ./internal/selftest/oldapi
//
// Each test file is named after a release, and .ci/api also type-checks it
// against that release, so it must not use the other files. It has to use every
// name that .ci/api-exceptions lists for the release. A release without
// exceptions needs no file.
package oldapi
