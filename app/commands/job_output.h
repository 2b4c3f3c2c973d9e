#pragma once

#include <QByteArray>

#include <cstdio>

namespace stopline::app {

/// Writes a job's output to the same stream of ours.
void passOutput(int stream, const QByteArray& bytes);

/// Call this before writing our own text. It ends a line that the job has left unfinished in the same file.
void beginOwnLine(std::FILE* stream);

} // namespace stopline::app
