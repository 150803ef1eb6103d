@echo off
rem Starts coordctl from a checkout on Windows, with Java 25 or later and the options in COORDCTL_JAVA_OPTS.
setlocal
set "built=%~dp0..\..\coordinator-cli\target\coordctl.jar"
if not exist "%built%" (
  echo coordctl: not built yet. Run: mvn package -DskipTests 1>&2
  exit /b 2
)
set "java="
if defined JAVA_HOME call :try "%JAVA_HOME%\bin\java.exe"
call :try java
for /d %%h in ("%ProgramFiles%\Eclipse Adoptium\*" "%ProgramFiles%\Java\*" "%ProgramFiles%\Microsoft\jdk*") do call :try "%%~h\bin\java.exe"
if not defined java (
  echo coordctl: needs Java 25 or later. Get it from https://adoptium.net, or set JAVA_HOME to it. PATH has: 1>&2
  java -version
  exit /b 2
)
"%java%" %COORDCTL_JAVA_OPTS% -jar "%built%" %*
exit /b %ERRORLEVEL%

rem With --dry-run, Java only loads the main class. A Java before 25 can't.
:try
if defined java exit /b
"%~1" --dry-run -jar "%built%" >nul 2>&1 && set "java=%~1"
exit /b
