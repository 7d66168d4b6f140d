--------------------------- MODULE MCThreeMembers ---------------------------
\* With three initial members, a majority is less than all.
EXTENDS Creation
=============================================================================
