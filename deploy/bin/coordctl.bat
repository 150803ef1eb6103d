@echo off
rem Starts coordctl from a checkout on Windows, with the Java of JAVA_HOME or PATH and the options in COORDCTL_JAVA_OPTS.
setlocal
set "built=%~dp0..\..\coordinator-cli\target\coordctl.jar"
if not exist "%built%" (
  echo coordctl: not built yet. Run: mvn package -DskipTests 1>&2
  exit /b 2
)
set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java.exe"
"%java%" %COORDCTL_JAVA_OPTS% -jar "%built%" %*
exit /b %ERRORLEVEL%
