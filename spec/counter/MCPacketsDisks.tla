--------------------------- MODULE MCPacketsDisks ---------------------------
\* A node may give its right away, and restarts on its disk or an old copy.
EXTENDS NamedPackets

MCChanges == {}
=============================================================================
