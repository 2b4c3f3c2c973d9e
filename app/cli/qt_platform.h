// Chooses Qt's platform, plugins and fonts. It sets no environment variable, because the job would inherit
// it.
#pragma once

#include <QByteArrayList>

#include <vector>

namespace stopline::app {

/// In the bundle, makes Qt use the plugins and fonts that came with it, and returns true. Call it before the
/// application is constructed.
bool useBundledQt();

/// Calls useBundledQt(), and holds the arguments of the window's application, which it must outlive.
class WindowPlatform {
  public:
    WindowPlatform(const char* program, bool hasDisplay);

    [[nodiscard]] int& count() { return m_count; }
    [[nodiscard]] char** arguments() { return m_pointers.data(); }

  private:
    QByteArrayList m_words;
    std::vector<char*> m_pointers;
    int m_count = 0;
};

} // namespace stopline::app
