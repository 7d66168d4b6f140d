package disk

// NewAsideFolder lets the tests use the Folder for Windows on any system.
var NewAsideFolder = newAsideFolder
