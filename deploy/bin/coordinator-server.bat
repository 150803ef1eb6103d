@echo off
rem Starts coordinator-server from a checkout on Windows, with the Java of JAVA_HOME or PATH and the options in COORDINATOR_JAVA_OPTS.
setlocal
set "built=%~dp0..\..\coordinator-server\target\dist\lib"
if not exist "%built%" (
  echo coordinator-server: not built yet. Run: mvn package -DskipTests 1>&2
  exit /b 2
)
set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java.exe"
"%java%" -Dcom.google.protobuf.use_unsafe_pre22_gencode %COORDINATOR_JAVA_OPTS% -cp "%built%\*" dev.coordinator.server.node.Main %*
exit /b %ERRORLEVEL%
