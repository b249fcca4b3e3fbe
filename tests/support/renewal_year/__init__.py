"""The simulated year of integration/test_renewal_year.py. runner.py lets time pass and draws from changes.py. Each
change acts on the real shop.py and notes its meaning in model.py, by which oracle.py judges what has happened."""
