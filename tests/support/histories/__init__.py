"""The model-based test of the promise: an earned video plays, or the student and the author see why.

model.py says what each student has earned. actions.py changes the model and the running school (school.py) alike, and
verdict.py compares the two after each action, and sentences.py says what a student may read.
runner.py draws and replays histories."""
