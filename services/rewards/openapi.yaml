# The JSON API of rewards, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags: []

paths: {}
