------------------------------ MODULE MCShrink ------------------------------
\* Three voters remove one, and a server loses its stores.
EXTENDS Members
=============================================================================
