#pragma once

namespace stopline::preload {

/// While it lives, gdb does not stop for the libraries that are loaded, if it has allowed that. It lists them
/// at the next stop; see python/quiet_loads.py. The code is in loader_events.cpp.
class QuietLoad {
  public:
    explicit QuietLoad(bool wanted);
    ~QuietLoad();
    QuietLoad(const QuietLoad&) = delete;
    QuietLoad& operator=(const QuietLoad&) = delete;

  private:
    bool m_muted = false;
};

} // namespace stopline::preload
