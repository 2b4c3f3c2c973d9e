#pragma once

namespace stopline::preload {

/// A reference to a callable that returns a negative number on failure. It does not own the callable, which
/// must outlive it.
template <typename... Arguments>
class Call {
  public:
    template <typename Function>
    Call(const Function& function)
        : m_function(&function), m_invoke([](const void* target, Arguments... arguments) -> long {
              return (*static_cast<const Function*>(target))(arguments...);
          }) {}
    long operator()(Arguments... arguments) const { return m_invoke(m_function, arguments...); }

  private:
    const void* m_function;
    long (*m_invoke)(const void*, Arguments...);
};

} // namespace stopline::preload
