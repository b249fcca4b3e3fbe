# A tag v1.2.3 becomes a release with everything that deploy/release builds, once that has been installed and tested.
# A run by hand, even on a tag, is a rehearsal: it leaves out the last two steps, and so publishes nothing.
# The programs are compiled once for each Debian release, and every test uses those packages.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: write
  packages: write
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    env:
      # A runner's speed says nothing about a release.
      PYTEST_ADDOPTS: --capture=no -m "not speed"
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: The tag is the version that the programs tell
        run: |
          tag=v$(sed -n 's/^project(coursegate VERSION \([^ ]*\) .*/\1/p' CMakeLists.txt)
          if [ "$GITHUB_REF_TYPE" = tag ] && [ "$GITHUB_REF_NAME" != "$tag" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the version in CMakeLists.txt needs $tag."
            exit 1
          fi
          echo "TAG=$tag" >>"$GITHUB_ENV"
      - name: Install pytest
        run: sudo apt-get update && sudo apt-get install -y python3-pytest python3-pytest-timeout python3-pytest-xdist python3-psycopg2 python3-yaml
      - name: The migrations, events and API of this version are frozen
        run: |
          tests/lint/compatibility --release && exit
          [ "$GITHUB_REF_TYPE" != tag ] || exit 1
          echo "::warning::The rehearsal goes on, but a tag would fail here, because $TAG is not frozen."
      - name: Download the previous release, if there is one
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # A failed request fails this step, so it cannot pass for the lack of a release.
          tags=$(gh api --paginate "repos/$GITHUB_REPOSITORY/releases" --jq '.[] | select(.draft or .prerelease | not).tag_name')
          previous=$(printf '%s\n' "$tags" "$TAG" | sort -V | sed "/^$TAG\$/,\$d" | tail -n 1)
          [ -n "$previous" ] || exit 0
          for release in 12 13; do
            gh release download "$previous" --pattern "coursegate_*deb${release}_*.deb" --output "before-deb$release.deb"
          done
      - name: Packages and images
        run: deploy/release
      - name: Delete the compilers and their objects, because a runner promises only 14 GB
        run: docker system df && docker builder prune --all --force && df -h .
      - name: The installation pages, with the files of the release
        env:
          COURSEGATE_RELEASE: dist
        run: /usr/bin/python3 -m pytest --long release tests/integration/test_release_installation.py
      - name: Compose for production, out of the packages
        env:
          COURSEGATE_PACKAGES: dist/debian12
        run: /usr/bin/python3 -m pytest --long production tests/integration/test_production.py
      - name: From nothing to a first page, and from the release before and back
        run: |
          for release in 12 13; do
            export COURSEGATE_PACKAGES=dist/debian$release COURSEGATE_BEFORE=before-deb$release.deb
            /usr/bin/python3 -m pytest --long packages tests/integration/test_package.py
            [ -e "$COURSEGATE_BEFORE" ] || continue
            /usr/bin/python3 -m pytest --long upgrade tests/integration/test_upgrade_guide.py -k 'not one_container'
          done
      - name: Upgrade the previous release's data under load, roll back, and upgrade again
        run: |
          # The first release replaces itself. The test of the contract is left out, because it looks for statements
          # that an optimised program may have dropped.
          [ -e before-deb12.deb ] || cp dist/debian12/coursegate_*.deb before-deb12.deb
          docker run --rm --init --shm-size 5g --ulimit nofile=20000 -v "$PWD:/src" -w /src -e PYTEST_ADDOPTS debian:12 bash -ec '
            deploy/local/install build run demo media test
            printf "%s\n" dist/debian12/*.deb | xargs -I PACKAGE dpkg -x PACKAGE /tmp/release
            deploy/local/servers up /tmp/servers --in-memory
            . /tmp/servers/env
            export COURSEGATE_BIN=/tmp/release/usr/lib/coursegate COURSEGATE_BEFORE=before-deb12.deb
            /usr/bin/python3 -m pytest --long upgrade tests/integration/test_upgrade.py -k "not test_the_contract"'
      - name: Push the images
        if: github.event_name == 'push' && github.ref_type == 'tag'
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
        if: github.event_name == 'push' && github.ref_type == 'tag'
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/*/* dist/SHA256SUMS --notes-file notes.md --generate-notes
