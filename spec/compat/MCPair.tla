------------------------------- MODULE MCPair -------------------------------
\* Two voters make two changes, and a server loses its stores.
EXTENDS Members
=============================================================================
