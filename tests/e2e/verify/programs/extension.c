/* A Python extension with debug information. As in a module of f2py, an object has another address in each replay. */
typedef struct Object PyObject;
long chance(void);

PyObject* moduleError;
long calls;

long compile(void) {
    moduleError = (PyObject*)chance(); /* NOLINT(performance-no-int-to-ptr) */
    return ++calls;
}
