@echo off
rem Trains one model on many workers of unequal speed: estafette --help
rem
rem ESTAFETTE_OPTS       more flags for the JVM, for example -Xmx8g
rem ESTAFETTE_CLASSPATH  jars or folders with classes of your own (docs/bring-your-own.md)
rem ESTAFETTE_JAVA_HOME  the JDK to use, 25 or later
rem
rem A path may contain spaces, brackets, ampersands and exclamation marks. So paths are expanded only in quotes,
rem and delayed expansion is on only where a path is printed. Child processes see the variables, hence the prefix.
setlocal EnableExtensions DisableDelayedExpansion
set "ERRORLEVEL="
for %%H in ("%~dp0.") do set "_es_home=%%~fH"
set "_es_lib=%_es_home%\lib"
if not exist "%_es_lib%\classpath" goto checkout

call :find_java
if not defined _es_java goto no_java
call :make_folder
if not defined _es_temp goto no_folder

rem chcp would swallow what is piped to us, so it gets no input.
set "_es_page="
for /f "tokens=2 delims=:." %%P in ('chcp ^<nul 2^>nul') do set "_es_page=%%P"
rem echo writes in the console's code page, and Java reads an argument file in the system's.
for /f "tokens=3" %%P in ('reg query HKLM\SYSTEM\CurrentControlSet\Control\Nls\CodePage /v ACP ^<nul 2^>nul') do chcp %%P <nul >nul 2>nul
call :print_class_path >"%_es_temp%\classpath"
chcp 65001 <nul >nul 2>nul

rem On one line, because after Ctrl+C cmd.exe may read no further one.
"%_es_java%" "@%_es_lib%\jvm.options" "@%_es_lib%\launcher.options" "@%_es_lib%\windows.options" "-Destafette.home=%_es_home%" "-Destafette.options=%_es_lib%\jvm.options" "-Destafette.command=%~0" %ESTAFETTE_OPTS% "@%_es_temp%\classpath" org.estafette.cli.Main %* & call :clean_up
exit /b %_es_status%

:clean_up
set "_es_status=%ERRORLEVEL%"
if defined _es_page chcp %_es_page% <nul >nul 2>nul
rd /s /q "%_es_temp%"
exit /b

rem Sets _es_java as lib/find-jdk.sh does: the JDK that the user names, our own runtime, a JDK 25, a later one.
:find_java
set "_es_java="
set "_es_later="
set "_es_jdk=%ESTAFETTE_JAVA_HOME%"
call :consider
if defined _es_later set "_es_java=%_es_later%"
set "_es_jdk=%_es_home%\runtime"
call :consider
if not defined _es_java if defined _es_later set "_es_java=%_es_later%"
set "_es_jdk=%JAVA_HOME%"
call :consider
for %%V in ("%ProgramFiles%\Eclipse Adoptium" "%ProgramFiles%\Java" "%ProgramFiles%\Microsoft" "%ProgramFiles%\Amazon Corretto" "%ProgramFiles%\Zulu" "%USERPROFILE%\.jdks") do (
  for /d %%D in ("%%~V\*") do (
    set "_es_jdk=%%~D"
    call :consider
  )
)
set "_es_jdk="
for %%J in (java.exe) do if not "%%~$PATH:J"=="" set "_es_jdk=%%~dp$PATH:J.."
call :consider
if not defined _es_java set "_es_java=%_es_later%"
exit /b

rem Keeps the java of _es_jdk if it is the first of version 25, or the first of a later one.
:consider
if defined _es_java exit /b
if not defined _es_jdk exit /b
set "_es_jdk=%_es_jdk:"=%"
if not exist "%_es_jdk%\bin\java.exe" exit /b
if not exist "%_es_jdk%\release" exit /b
set "_es_version=0"
for /f "usebackq tokens=1,2 delims==" %%A in ("%_es_jdk%\release") do if "%%A"=="JAVA_VERSION" set "_es_version=%%~B"
for /f "delims=.+-" %%A in ("%_es_version%") do set "_es_version=%%A"
if %_es_version% EQU 25 set "_es_java=%_es_jdk%\bin\java.exe"
if %_es_version% GTR 25 if not defined _es_later set "_es_later=%_es_jdk%\bin\java.exe"
exit /b

rem Sets _es_temp to a new folder. Two commands that start in the same second draw the same numbers.
:make_folder
set "_es_tries=0"
:next_folder
set "_es_temp=%TEMP%\estafette-%RANDOM%-%RANDOM%"
md "%_es_temp%" 2>nul && exit /b
set "_es_temp="
set /a _es_tries+=1
if %_es_tries% LSS 100 goto next_folder
exit /b

rem The class path is too long for a command line. In an argument file a backslash escapes or continues the
rem line, so paths get slashes.
:print_class_path
setlocal
set "_es_jars=%_es_lib:\=/%"
set "_es_own="
if defined ESTAFETTE_CLASSPATH set "_es_own=%ESTAFETTE_CLASSPATH:\=/%"
set _es_quote="
pushd "%_es_lib%"
setlocal EnableDelayedExpansion
echo -cp !_es_quote!\
set "_es_before=!_es_jars!"
for /f "delims=" %%J in (classpath) do (
  echo !_es_before!/%%J\
  set "_es_before=;!_es_jars!"
)
for %%J in (nd4j\*.jar) do echo !_es_before!/nd4j/%%~nxJ\
if defined _es_own echo ;!_es_own!\
echo !_es_quote!
endlocal
popd
endlocal
exit /b

:checkout
>&2 echo estafette: this is a checkout, and estafette.cmd starts only a release.
>&2 echo Unpack a release for Windows, or call ./estafette in Git Bash, which builds with Maven and a JDK 25.
exit /b 1

:no_java
>&2 echo estafette: no JDK 25 or later found (looked at JAVA_HOME, Program Files, .jdks and the PATH).
>&2 echo Take the release with Java inside, install Temurin 25, or name a JDK: set ESTAFETTE_JAVA_HOME=C:\path\to\jdk-25
exit /b 1

:no_folder
>&2 echo estafette: cannot make a folder in TEMP (expected this variable to name a folder that you may write to).
exit /b 1
