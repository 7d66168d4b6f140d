------------------------- MODULE MCSiblingsLiveness -------------------------
\* In the end two owners that were cut off have the same siblings.
EXTENDS MCSiblings
=============================================================================
