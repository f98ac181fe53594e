name: Maven
description: Puts the Maven that the build requires on the PATH. The runner's older one fetches it.
runs:
  using: composite
  steps:
    - shell: bash
      env:
        VERSION: 3.10.3
        MAVEN_ARGS: ""
      run: |
        cd "$RUNNER_TEMP"
        mvn -B -q dependency:unpack -DoutputDirectory=. "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
