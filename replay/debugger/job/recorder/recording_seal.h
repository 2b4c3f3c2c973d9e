// Recognises the user's own recordings, whose commands may run unasked. A downloaded file has the user as its
// owner too, so each recording carries an HMAC under a key from the user's configuration directory.
#pragma once

#include <QString>

#include <string>

namespace stopline::replay {

struct RecordingFile;

/// Covers the commands, directories, standard input, file journal, images, programs and bookmarks. It creates
/// the key if there is none. Empty if that fails.
[[nodiscard]] std::string sealOf(const RecordingFile& file);
[[nodiscard]] bool isOwnRecording(const QString& path, const RecordingFile& file);
/// Identifies the contents that a seal covers. It needs no key.
[[nodiscard]] std::string fingerprintOf(const RecordingFile& file);

/// Names a new secret key for one image. Empty if the user's key cannot be created.
[[nodiscard]] std::string newImageKeyName();
/// Empty unless the name was made with this user's key.
[[nodiscard]] std::string imageKeyOf(const std::string& name);

} // namespace stopline::replay
