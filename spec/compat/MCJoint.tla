------------------------------- MODULE MCJoint ------------------------------
\* Two changes, whose joint steps any server may read as final at any time.
EXTENDS Members
=============================================================================
