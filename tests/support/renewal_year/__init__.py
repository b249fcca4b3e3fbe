"""The simulated year of integration/test_renewal_year.py. runner.py lets time pass and draws from changes.py. Each
change acts on the running system (shop.py) and records its expected effect in model.py. oracle.py compares the two."""
