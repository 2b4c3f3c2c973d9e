// dlsym and dlopen for the library's own purposes. They leave the state of dlerror() alone: a pending error
// stays, and so does the text that dlerror() has last returned.
#pragma once

namespace stopline::preload {

/// Call it once at load. Earlier lookups are plain ones.
void findLoaderErrorState();

void* ownSymbol(void* handle, const char* name);
void* ownSymbol(void* handle, const char* name, const char* version);
void* ownHandle(const char* path, int flags);

/// Sets the state of dlerror() aside for a scope. Use it in code that calls the loader itself.
class KeepLoaderError {
  public:
    KeepLoaderError();
    ~KeepLoaderError();
    KeepLoaderError(const KeepLoaderError&) = delete;
    KeepLoaderError& operator=(const KeepLoaderError&) = delete;

  private:
    void* m_programs;
};

} // namespace stopline::preload
