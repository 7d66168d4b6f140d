---------------------------- MODULE MCNamedThree ----------------------------
\* One of three nodes restarts twice, on its disk or an old copy.
EXTENDS Named

MCChanges == {}
=============================================================================
