# The JSON API of box-office, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags: []

paths: {}
