# A tag v1.2.3 becomes a release with the Debian packages, and an image, once a bare machine has been set up with them.
# The programs are compiled once for each Debian release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  packages: write
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - name: The tag is the version that the programs tell
        run: grep -qF "project(coursegate VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - name: Install pytest
        run: sudo apt-get update && sudo apt-get install -y python3-pytest python3-pytest-timeout python3-pytest-xdist python3-psycopg2 python3-yaml
      - name: The migrations, events and API of this version are frozen
        run: tests/lint/compatibility --release
      - name: Packages and images
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,} # a registry accepts no capitals
          echo "IMAGE=$image" >>"$GITHUB_ENV"
          deploy/release "$image"
      - name: docker compose up, as a newcomer does it
        run: /usr/bin/python3 -m pytest --capture=no tests/integration/test_compose.py
      - name: Compose for production, out of the packages
        env:
          COURSEGATE_PACKAGES: dist/debian12
        run: /usr/bin/python3 -m pytest --capture=no --long production tests/integration/test_production.py -k behind_caddy
      - name: From nothing to a first page, and from the release before and back
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          for release in 12 13; do
            before=before-deb$release.deb
            gh release download --pattern "coursegate_*deb${release}_*.deb" --output "$before" || before=
            COURSEGATE_BEFORE=$before COURSEGATE_PACKAGES=dist/debian$release \
              /usr/bin/python3 -m pytest --capture=no --long packages tests/integration/test_package.py
          done
      - name: Push the images
        run: |
          echo "${{ github.token }}" | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          for name in "$IMAGE" "$IMAGE-media"; do
            docker tag "$name:${GITHUB_REF_NAME#v}" "$name:latest"
            docker push --all-tags "$name"
          done
      - name: Release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/debian*/*.deb dist/SHA256SUMS --generate-notes
