// Package display formats text from histories for terminals and pages. It
// escapes unprintable characters and shortens long values.
package display
