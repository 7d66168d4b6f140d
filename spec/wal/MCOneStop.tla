------------------------------ MODULE MCOneStop -----------------------------
\* Long enough to fill the stage and use it again.
EXTENDS WAL
=============================================================================
