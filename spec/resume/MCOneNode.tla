------------------------------ MODULE MCOneNode ------------------------------
\* Crashes and retries, in all logs of three entries.
EXTENDS Resume
=============================================================================
