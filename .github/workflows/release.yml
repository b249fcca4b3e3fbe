# A tag v1.2.3 becomes a release with everything that deploy/release builds, once that has been installed and tested.
# The programs are compiled once for each Debian release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  packages: write
jobs:
  upgrade:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    container:
      image: debian:12
      options: --init --shm-size 5g --ulimit nofile=20000
    outputs:
      previous: ${{ steps.previous.outputs.tag }}
    steps:
      - name: Install git and gh
        run: |
          apt-get update && apt-get install -y --no-install-recommends ca-certificates gh git
          git config --system safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - name: Download the previous release, if there is one
        id: previous
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # A failed request fails this step, so it cannot pass for the lack of a release.
          tags=$(gh api --paginate "repos/$GITHUB_REPOSITORY/releases" --jq '.[] | select(.draft or .prerelease | not).tag_name')
          tag=$(printf '%s\n' "$tags" "$GITHUB_REF_NAME" | sort -V | sed "/^$GITHUB_REF_NAME\$/,\$d" | tail -n 1)
          echo "tag=$tag" >>"$GITHUB_OUTPUT"
          if [ -n "$tag" ]; then
            gh release download "$tag" --pattern 'coursegate_*deb12_*.deb' --output /tmp/before.deb
            echo COURSEGATE_BEFORE=/tmp/before.deb >>"$GITHUB_ENV"
          fi
      - name: Upgrade its data under load, roll back, and upgrade again
        run: tests/run --long upgrade
  release:
    needs: upgrade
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
        run: deploy/release
      - name: The installation pages, with the files of the release
        env:
          COURSEGATE_RELEASE: dist
        run: /usr/bin/python3 -m pytest --capture=no --long release tests/integration/test_release_installation.py
      - name: docker compose up, as a newcomer does it
        run: /usr/bin/python3 -m pytest --capture=no tests/integration/test_compose.py
      - name: Compose for production, out of the packages
        env:
          COURSEGATE_PACKAGES: dist/debian12
        run: /usr/bin/python3 -m pytest --capture=no --long production tests/integration/test_production.py -k behind_caddy
      - name: From nothing to a first page, and from the release before and back
        env:
          GH_TOKEN: ${{ github.token }}
          PREVIOUS: ${{ needs.upgrade.outputs.previous }}
        run: |
          for release in 12 13; do
            export COURSEGATE_PACKAGES=dist/debian$release COURSEGATE_BEFORE=before-deb$release.deb
            /usr/bin/python3 -m pytest --capture=no --long packages tests/integration/test_package.py
            [ -n "$PREVIOUS" ] || continue
            gh release download "$PREVIOUS" --pattern "coursegate_*deb${release}_*.deb" --output "$COURSEGATE_BEFORE"
            /usr/bin/python3 -m pytest --capture=no --long upgrade tests/integration/test_upgrade_guide.py -k 'not one_container'
          done
      - name: Push the images
        run: |
          echo "${{ github.token }}" | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          echo "The images are attached as files, and are also in a registry:" >notes.md
          while read -r image; do
            name=ghcr.io/${GITHUB_REPOSITORY,,}${image#coursegate} # a registry accepts no capitals
            docker tag "$image" "$name"
            docker tag "$image" "${name%:*}:latest"
            docker push --all-tags "${name%:*}"
            echo "- $name" >>notes.md
          done <dist/images
      - name: Release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/*/* dist/SHA256SUMS --notes-file notes.md --generate-notes
