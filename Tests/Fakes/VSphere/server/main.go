// Serves govmomi's vCenter simulator at /sdk, made as strict as a real vCenter for the calls that kopslite makes.
//
// Prints the port once it listens. Ends with its standard input, or with --detached on SIGTERM.
// control.go lists what tests can ask of it.
package main

import (
	"crypto/tls"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	log.SetOutput(io.Discard)
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "vcsim:", err)
		os.Exit(1)
	}
}

func run() error {
	host := flag.String("host", "127.0.0.1", "the address to listen on")
	port := flag.String("port", "0", "the port to listen on")
	detached := flag.Bool("detached", false, "outlive the standard input")
	certificate := flag.String("tls", "", "serve https with the PEM files `CERT KEY`")
	flag.Parse()
	key := ""
	if *certificate != "" && flag.NArg() > 0 {
		key = flag.Arg(0)
		_ = flag.CommandLine.Parse(flag.Args()[1:])
	}
	if flag.NArg() > 0 {
		return fmt.Errorf("unexpected argument %s", flag.Arg(0))
	}

	listener, err := net.Listen("tcp", net.JoinHostPort(*host, *port))
	if err != nil {
		return err
	}
	if *certificate != "" {
		pair, err := tls.LoadX509KeyPair(*certificate, key)
		if err != nil {
			return err
		}
		listener = tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{pair}})
	}

	end := make(chan os.Signal, 1)
	signal.Notify(end, syscall.SIGTERM, syscall.SIGINT)
	defer model.Remove()
	if err := createInventory(); err != nil {
		return err
	}
	http.HandleFunc("/sdk", serveSOAP)
	http.HandleFunc("/sdk/vimServiceVersions.xml", model.Service.ServiceVersions)
	http.HandleFunc("/fake/", serveControl)
	go http.Serve(listener, nil)
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	if !*detached {
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin)
			end <- syscall.SIGTERM
		}()
	}
	<-end
	return nil
}
